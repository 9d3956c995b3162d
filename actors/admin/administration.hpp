// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::administration`: what an operator does with a cluster, from C++.
///
///     const atomix::administration cluster{{.servers = {"10.0.0.1:7001"}, .tls = files}};
///     const absl::Status removed = cluster.remove_member("n4");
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
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix {
namespace actors {
struct leading_member;
}  // namespace actors

/// The settings of an `administration`. Only `servers` is required.
struct administration_options {
  /// "host:port" of any members; the others are learned from them.
  std::vector<std::string> servers = {};
  /// Name of the cluster; empty: any.
  std::string cluster = {};
  /// How long to wait for each answer, and for a leader.
  std::chrono::milliseconds timeout{5000};
  /// The certificate, and the authorities that it trusts. By default TLS is off.
  tls_options tls = {};
};

/// Gets the parts of a snapshot in order, each with the total size. An error ends the download.
using snapshot_receiver = std::function<absl::Status(std::string_view part, std::uint64_t size)>;

/// Administers a cluster. Each call finds the leader, and is repeated if the leader changes. Calls
/// block, need no session, and may be repeated. Thread-safe.
///
/// Errors of all calls: unavailable – no leader in time; deadline_exceeded – no answer in time;
///         permission_denied – with access rules, most calls need an administrator;
///         failed_precondition – TLS fails, or the servers are of another cluster.
/// Certainty: `certainty_of` tells whether a failed change may have taken effect.
class administration {
 public:
  /// Sends nothing.
  explicit administration(administration_options options) : options_(std::move(options)) {}

  /// The status of the leader, which lists all members. Only the other members can be `active`.
  [[nodiscard]] absl::StatusOr<member_status> status() const;
  /// Like `status`, but also fills `holders` with the resources that this caller may read.
  [[nodiscard]] absl::StatusOr<member_status> overview() const;
  /// The status of one server. Works without a leader. Here and below, the `server`
  /// "host:port/NAME" asks the member at that address to relay to the member NAME.
  [[nodiscard]] absl::StatusOr<member_status> status_of(const std::string& server) const;

  /// Hands leadership over to the member called `to`; empty: to the most up-to-date member. Returns
  /// the name of the new leader.
  /// Errors: not_found – no such member; unavailable – that member is not connected;
  ///         deadline_exceeded – no member took over; aborted – another member than `to` has won.
  [[nodiscard]] absl::StatusOr<std::string> transfer_leadership(const std::string& to = {}) const;
  /// Removes a member, running or not. Returns once it is removed.
  /// Errors: not_found – no such member, or removed before this call; failed_precondition – the
  ///         members that are left could not go on.
  [[nodiscard]] absl::Status remove_member(const std::string& name) const;
  /// Changes the kind of a member. Returns once that is committed; for `active`, once it votes.
  /// Errors: not_found – no such member; failed_precondition – balancing is on, or too few voters
  ///         would be left.
  [[nodiscard]] absl::Status set_member_kind(const std::string& name, member_kind kind) const;
  /// Keeps `quorum_hint` voters and `backup_count` passive members; 0 and 0 turn balancing off.
  /// From then on the members' options of these names are ignored. Returns when the goal is
  /// committed; the kinds of the members follow.
  /// Errors: invalid_argument – a number is above 1000, or only `quorum_hint` is 0.
  [[nodiscard]] absl::Status set_balance(
      std::uint64_t quorum_hint, std::uint64_t backup_count) const;

  /// Turns on all features that the members have. From then on they cannot be rolled back to older
  /// versions. Returns the features that were not on before.
  /// Errors: failed_precondition – a member lacks one, and nothing was turned on.
  [[nodiscard]] absl::StatusOr<std::vector<std::string>> finish_upgrade() const;
  /// Limits the cluster's state to `bytes`, as a snapshot measures it; 0: no limit.
  /// Errors: invalid_argument – it is below 64 KiB.
  [[nodiscard]] absl::Status set_quota(std::uint64_t bytes) const;

  /// All sessions, oldest first. The timeout applies to each page of 1,000 sessions.
  [[nodiscard]] absl::StatusOr<std::vector<session_info>> list_sessions() const;
  /// Closes a session of any client: nothing keeps it alive from then on. What it holds is freed at
  /// its timeout, or when its client is closed.
  /// Errors: not_found – there is no such session.
  [[nodiscard]] absl::Status close_session(session_id which) const;

  /// Downloads a backup from the leader, with all that the leader knows to be committed.
  /// Errors: as `save_snapshot_of`.
  [[nodiscard]] absl::Status save_snapshot(const snapshot_receiver& take) const;
  /// Downloads a snapshot of one server that covers the log at least up to index `at_least`. The
  /// timeout applies to each part.
  /// Errors: deadline_exceeded – also if the server does not reach `at_least` in time;
  ///         failed_precondition – it has no data; data_loss – the snapshot is damaged, and the
  ///         server replaces it: try again; those of `take`; internal – `take` threw.
  [[nodiscard]] absl::Status save_snapshot_of(
      const std::string& server, std::uint64_t at_least, const snapshot_receiver& take) const;
  /// Makes one server take a snapshot now, and remove its older snapshot and the files of the log
  /// before the new one. Returns the log index of the snapshot.
  /// Errors: failed_precondition – why it cannot.
  [[nodiscard]] absl::StatusOr<std::uint64_t> take_snapshot(const std::string& server) const;

 private:
  using request = std::function<absl::Status(const actors::leading_member&)>;

  [[nodiscard]] absl::Status at_leader(const request& ask) const;
  [[nodiscard]] absl::Status change(const request& ask) const;
  [[nodiscard]] absl::Status check_cluster_of(const std::string& server) const;

  administration_options options_;
};

}  // namespace atomix
