// SPDX-License-Identifier: Apache-2.0
/// \file Requests to one server, without a session. `administration` documents what they do, and
/// sends them to the leader. The `server` "host:port/NAME" asks the member at that address to relay
/// to the member NAME.
#pragma once

#include "actors/base/member_status.hpp"
#include "actors/base/session_label.hpp"

#include "net/tls_options.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::actors {

[[nodiscard]] absl::StatusOr<member_status> status_of(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls = {});
[[nodiscard]] absl::StatusOr<member_status> overview_of(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls = {});
[[nodiscard]] absl::StatusOr<std::string> transfer_leadership(
    const std::string& server,
    const std::string& to,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {});
[[nodiscard]] absl::Status save_snapshot(
    const std::string& server,
    std::uint64_t at_least,
    std::chrono::milliseconds timeout,
    const std::function<absl::Status(std::string_view part, std::uint64_t size)>& take,
    const tls_options& tls = {});
[[nodiscard]] absl::Status remove_member(
    const std::string& server,
    const std::string& name,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {});
[[nodiscard]] absl::Status set_member_kind(
    const std::string& server,
    const std::string& name,
    member_kind kind,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {});
[[nodiscard]] absl::StatusOr<std::vector<std::string>> finish_upgrade(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls = {});
[[nodiscard]] absl::StatusOr<std::uint64_t> take_snapshot(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls = {});
[[nodiscard]] absl::Status set_quota(
    const std::string& server,
    std::uint64_t bytes,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {});
[[nodiscard]] absl::StatusOr<std::vector<session_info>> list_sessions(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls = {});
[[nodiscard]] absl::Status close_session(
    const std::string& server,
    session_id which,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {});
[[nodiscard]] absl::Status set_balance(
    const std::string& server,
    std::uint64_t quorum_hint,
    std::uint64_t backup_count,
    std::chrono::milliseconds timeout,
    const tls_options& tls = {});

/// Fetches the cluster's overview from the leader, like `overview_of`, but with the access
/// rights of `reader`: see `status_scope`.
/// Errors: also failed_precondition – the leader does not accept `tls` as a member's
///         certificate.
[[nodiscard]] absl::StatusOr<member_status> overview_for_page(
    const std::string& leader,
    const std::optional<std::string>& reader,
    std::chrono::milliseconds timeout,
    const tls_options& tls);

}  // namespace atomix::actors
