// SPDX-License-Identifier: Apache-2.0
/// \file What the members of a cluster say of themselves, each asked on its own.
#pragma once

#include "actors/client.hpp"
#include "actors/health/member_answers.hpp"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "tools/cli/output.hpp"

namespace atomix::tools {

using actors::member_answers;

/// The endpoint of a server's own answer, where its address is not needed or not known.
inline constexpr const char* this_server = "this server";

/// The status of one server. With `cluster`, the answer of a server of another cluster is an error.
[[nodiscard]] absl::StatusOr<member_status> ask_server(
    const std::string& endpoint,
    std::chrono::milliseconds patience,
    const tls_options& tls,
    const std::string& cluster);
/// Asks `servers`, a list with commas, and all members that these know of: one answer of each
/// server, and the errors of the members that answered at no address.
[[nodiscard]] member_answers ask_members(
    const std::string& servers,
    std::chrono::milliseconds patience,
    const tls_options& tls,
    const std::string& cluster = {});
/// The same, from inside the server whose status is `own`.
[[nodiscard]] member_answers ask_other_members(
    const member_status& own, std::chrono::milliseconds patience, const tls_options& tls);

/// The name by which those who answered know the member at `endpoint`; empty if they know none.
[[nodiscard]] std::string name_at(const member_answers& given, const std::string& endpoint);
/// Names of the leader's members that have no address and have not answered.
[[nodiscard]] std::vector<std::string> members_without_address(const member_answers& given);

/// The answer of the latest term's leader; null if there is none. `endpoint` is set to its key.
[[nodiscard]] const member_status* leader_in(
    const member_answers& given, std::string* endpoint = nullptr);

/// How far the member's log is behind the leader's, as the leader knows.
[[nodiscard]] field::datum lag_of(const std::string& name, const member_status* leader);
/// The same by id, so also right for two members with one name.
[[nodiscard]] field::datum lag_of(const member_status& member, const member_status* leader);
/// Not ok if no member answered, and waiting would not help: TLS is set up wrongly, say.
[[nodiscard]] absl::Status refusal_in(const member_answers& given);

/// Repeats `attempt` while it fails with unavailable, as it does around an election.
[[nodiscard]] absl::Status retry_for(
    std::chrono::milliseconds patience, const std::function<absl::Status()>& attempt);

/// The answers from the cluster of `servers`.
/// Errors: failed_precondition – `servers` belong to several clusters.
[[nodiscard]] absl::StatusOr<member_answers> of_one_cluster(
    const member_answers& given, const std::string& servers);

struct leading_member {
  member_status status;
  std::string endpoint;
};
/// Errors: unavailable – no member leads, as far as the members that answer know;
///         failed_precondition – `servers` belong to several clusters.
/// Cost: a member that hangs costs a second at most, unless there is no leader.
[[nodiscard]] absl::StatusOr<leading_member> find_leader(
    const std::string& servers,
    std::chrono::milliseconds patience,
    const tls_options& tls,
    const std::string& cluster = {});

}  // namespace atomix::tools
