// SPDX-License-Identifier: Apache-2.0
/// \file Asks each member of a cluster for its own status, and finds the leader.
#pragma once

#include "actors/base/member_answers.hpp"

#include "net/tls_options.hpp"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace atomix::actors {

/// The placeholder endpoint for a server's own answer, where its address is not needed or not
/// known.
inline constexpr const char* this_server = "this server";

/// Returns the status of one server. With `cluster`, the answer of a server of another cluster is
/// an error.
[[nodiscard]] absl::StatusOr<member_status> ask_server(
    const std::string& endpoint,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster);
/// Asks `servers`, and all members that these know of. Returns one answer
/// for each server, and the errors of the members that answered at no address. A member that
/// answers only through a relay has the endpoint "host:port/NAME".
[[nodiscard]] member_answers ask_members(
    const std::vector<std::string>& servers,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster = {});
/// Like `ask_members`, but called inside the server whose status is `own`.
[[nodiscard]] member_answers ask_other_members(
    const member_status& own, std::chrono::milliseconds timeout, const tls_options& tls);

/// Returns the endpoint for further requests to the member that has answered at `endpoint`. Behind
/// a load balancer the next connection may reach another member, which then relays it.
[[nodiscard]] std::string endpoint_of(const member_status& member, const std::string& endpoint);
/// Returns the name of the member at `endpoint`, according to the answers; empty if none names it.
[[nodiscard]] std::string name_at(const member_answers& given, const std::string& endpoint);
/// Returns the names of the leader's members that have no address and have not answered.
[[nodiscard]] std::vector<std::string> members_without_address(const member_answers& given);

/// Returns the answer of the latest term's leader; null if there is none. `endpoint` is set to its
/// key.
[[nodiscard]] const member_status* leader_in(
    const member_answers& given, std::string* endpoint = nullptr);

/// Returns an error if no member answered and waiting would not help, as when TLS is misconfigured.
[[nodiscard]] absl::Status refusal_in(const member_answers& given);

/// Repeats `attempt` while it fails with unavailable, as it does around an election.
[[nodiscard]] absl::Status retry_for(
    std::chrono::milliseconds timeout, const std::function<absl::Status()>& attempt);

/// Returns only the answers from the cluster of `servers`.
/// Errors: failed_precondition – `servers` belong to several clusters.
[[nodiscard]] absl::StatusOr<member_answers> of_one_cluster(
    const member_answers& given, const std::vector<std::string>& servers);

struct leading_member {
  member_status status;
  std::string endpoint;  ///< see `endpoint_of`
};
/// Errors: unavailable – no member leads, as far as the members that answer know;
///         failed_precondition – `servers` belong to several clusters.
/// Cost: a member that hangs costs a second at most, unless there is no leader.
[[nodiscard]] absl::StatusOr<leading_member> find_leader(
    const std::vector<std::string>& servers,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster = {});

}  // namespace atomix::actors
