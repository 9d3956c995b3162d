// SPDX-License-Identifier: Apache-2.0
/// \file A member's status, from the wire.
#pragma once

#include "actors/member_status.hpp"

#include "net/wire.pb.h"

namespace atomix::actors {

/// The `trouble` of a leader whose configuration is joint or not committed. Part of the wire
/// format.
inline constexpr const char* change_under_way = "A change of members is under way.";

[[nodiscard]] member_status read_status(const wire::StatusReply& r);

}  // namespace atomix::actors
