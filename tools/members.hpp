// SPDX-License-Identifier: Apache-2.0
/// \file What the members of a cluster say of themselves, each asked on its own.
#pragma once

#include "actors/client.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <string>

#include "tools/output.hpp"

namespace atomix::tools {

/// By endpoint.
using member_answers = std::map<std::string, absl::StatusOr<member_status>>;

/// Asks `servers`, a list with commas, and all members that these know of: one answer of each
/// member, and the silence of those that answered nowhere.
[[nodiscard]] member_answers ask_members(
    const std::string& servers, std::chrono::milliseconds patience, const tls_options& tls);

/// The answer of the leader of the latest term; null if nobody leads. `endpoint` is set to its key.
[[nodiscard]] const member_status* leader_in(
    const member_answers& given, std::string* endpoint = nullptr);

/// How far the member's log is behind the leader's, as the leader knows.
[[nodiscard]] field::datum lag_of(const std::string& name, const member_status* leader);
/// Not ok if no member answered, and waiting would not help: TLS is set up wrongly, say.
[[nodiscard]] absl::Status refusal_in(const member_answers& given);

/// Repeats `attempt` while it fails with unavailable, as it does around an election.
[[nodiscard]] absl::Status retry_for(
    std::chrono::milliseconds patience, const std::function<absl::Status()>& attempt);

struct leading_member {
  member_status status;
  std::string endpoint;
};
/// Errors: unavailable – nobody leads, as far as the members that answer know.
/// Cost: a member that hangs costs a second at most, unless there is no leader.
[[nodiscard]] absl::StatusOr<leading_member> find_leader(
    const std::string& servers, std::chrono::milliseconds patience, const tls_options& tls);

}  // namespace atomix::tools
