// SPDX-License-Identifier: Apache-2.0
/// \file The cluster that the arguments of a command name.
#pragma once

#include "actors/admin/administration.hpp"
#include "actors/admin/member_search.hpp"
#include "actors/config/quantities.hpp"

#include "tools/cli/call.hpp"

namespace atomix::tools {

[[nodiscard]] inline administration administration_of(const call_arguments& a) {
  return administration{{split_list(a.servers), a.cluster, a.timeout, a.tls}};
}

[[nodiscard]] inline actors::member_answers members_of(
    const call_arguments& a, std::chrono::milliseconds timeout) {
  return actors::ask_members(split_list(a.servers), timeout, a.tls, a.cluster);
}

/// Unlike `administration::status`, this fails at once if no member leads.
[[nodiscard]] inline absl::StatusOr<actors::leading_member> leader_of(const call_arguments& a) {
  return actors::find_leader(split_list(a.servers), a.timeout, a.tls, a.cluster);
}

}  // namespace atomix::tools
