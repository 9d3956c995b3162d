// SPDX-License-Identifier: Apache-2.0
/// \file A member's status, from the wire.
#pragma once

#include "actors/base/member_status.hpp"

#include "net/wire.pb.h"

namespace atomix::actors {

[[nodiscard]] member_status read_status(const wire::StatusReply& r);
[[nodiscard]] session_info read_session(const wire::SessionInfo& r);

}  // namespace atomix::actors
