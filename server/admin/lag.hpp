// SPDX-License-Identifier: Apache-2.0
/// \file How far a member is behind its leader, for tables.
#pragma once

#include "actors/base/member_status.hpp"
#include "command_line/output.hpp"

#include <string>

namespace atomix::server {

/// Returns how far the log of a silent member is behind the leader's, according to the leader.
/// Nothing if it has not answered this leader, which then knows nothing of its log.
[[nodiscard]] field::datum lag_of(const std::string& name, const member_status* leader);
/// The same for a member that answers. It matches by id, so it works if two members have the same
/// name.
[[nodiscard]] field::datum lag_of(const member_status& member, const member_status* leader);

}  // namespace atomix::server
