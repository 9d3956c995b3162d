// SPDX-License-Identifier: Apache-2.0
/// \file Who belongs to the cluster: forms a new one, takes in newcomers, removes members. Plain
/// rules, carried out by the node: from what members say of each other and what the log says
/// follows the next step. Only a leader changes a cluster that exists.
#pragma once

#include "actors/rules/membership_setup.hpp"
#include "actors/rules/peer_hello.hpp"

#include "raft/core/core.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

class membership {
 public:
  explicit membership(membership_setup setup) : own_(std::move(setup)) {}

  /// `g.id` is connected, and says this of itself.
  void greeted(peer_hello g);
  /// `peer` has dialled this very member.
  void reached_by(node_id peer);
  void left(node_id peer);
  /// This member goes on under another number, as a newcomer.
  void renew(node_id self, std::string uuid);
  /// Those from which no member has greeted yet.
  [[nodiscard]] const std::set<std::string>& former_addresses() const {
    return own_.former_addresses;
  }
  /// It is connected, and does not know itself to be a member.
  [[nodiscard]] bool is_newcomer(node_id peer) const;
  [[nodiscard]] bool is_connected(node_id peer) const { return greeted_.contains(peer); }
  /// Names of those that are connected.
  [[nodiscard]] std::set<std::string> heard() const;
  /// One that is connected and not in `c`.
  [[nodiscard]] bool has_newcomer(const raft::configuration& c) const;
  /// The member of that name is to leave, once enough of the others have answered after `now`.
  void remove(const std::string& name, log_time now) { to_remove_.try_emplace(name, now); }
  void keep(const std::string& name) { to_remove_.erase(name); }

  /// These features are to be turned on.
  void want(const std::set<std::string>& features) {
    wanted_.insert(features.begin(), features.end());
  }
  void want_quota(std::uint64_t bytes) { wanted_quota_ = bytes; }
  /// Forgets a wanted quota that is set, and wanted features that are on or cannot be turned on;
  /// all, unless this member leads.
  void review_wanted(const raft::core& core);
  [[nodiscard]] bool wants_features() const {
    return !wanted_.empty() || wanted_quota_.has_value();
  }
  /// According to the newest configuration in the log.
  [[nodiscard]] pending_features pending(const raft::core& core) const;
  /// "n1 0.3.0, n2 0.3.0": this member and those that are connected.
  [[nodiscard]] std::string programs() const;

  /// What to do now; none: nothing, or it is not for this node to do.
  [[nodiscard]] std::optional<raft::input> next_step(const raft::core& core) const;
  /// Why a newcomer is not taken in by this leader; ok if it will be. Newcomers greet once a
  /// second. Errors: unavailable – not yet; aborted, already_exists – never, and it must stop.
  [[nodiscard]] absl::Status check_newcomer(const raft::core& core, const peer_hello& g);
  /// Why the member called `name` cannot leave now.
  [[nodiscard]] absl::Status check_removal(const raft::core& core, const std::string& name) const;

  /// What this member says of itself.
  [[nodiscard]] peer_hello introduction(const raft::core& core) const;
  /// The members as the log names them, else as the operator did.
  [[nodiscard]] std::vector<known_member> members(const raft::core& core) const;
  /// The name of a connected one whose program lacks `feature`; empty: all have it.
  [[nodiscard]] std::string who_lacks(const std::string& feature) const;
  /// The members that are connected and have `feature`. None unless this one has it, too.
  [[nodiscard]] std::vector<node_id> peers_with(
      const raft::core& core, const std::string& feature) const;
  /// A feature that the cluster uses and this program does not have; empty: none.
  [[nodiscard]] std::string lacks(const raft::configuration& c) const;
  /// Why there is no cluster yet, or no leader, as far as empty data directories are the reason.
  [[nodiscard]] std::string what_is_missing(const raft::core& core) const;

  // Kinds of members: membership_kinds.cpp.

  /// For a reserve: the leader has committed `c` at `index`. False if that is no news.
  bool hear_configuration(index_t index, raft::configuration c);
  /// That one, or the one in the log, whichever is newer.
  [[nodiscard]] const raft::configuration& newest(const raft::core& core) const;
  /// This member is about to stop, so a spare should take its place.
  void begin_stop() { stopping_.insert(own_.self); }
  /// It may not have its note yet, and a reset of its connection may swallow the refusal.
  void on_reserve_removed(node_id id) { removed_reserves_.insert(id); }
  /// The values for `note::reserve`, if they have changed.
  [[nodiscard]] std::optional<std::set<std::string>> update_reserve_note(const raft::core& core);
  /// Balancing is on, the member votes, and a spare is there to take its place.
  [[nodiscard]] bool can_be_relieved(const raft::core& core, node_id member) const;
  /// The configuration in which the member called `name` is of that kind, or why there is none.
  [[nodiscard]] absl::StatusOr<raft::configuration> with_kind(
      const raft::core& core, const std::string& name, member_kind kind) const;

 private:
  [[nodiscard]] bool is_removed_reserve(const raft::core& core, const peer_hello& g) const;
  /// The members in memory, unless all are.
  [[nodiscard]] std::set<node_id> unfit_to_vote(const raft::configuration& c) const;
  [[nodiscard]] std::map<node_id, fitness> fitness_of_all(const raft::core& core) const;
  [[nodiscard]] std::optional<raft::configuration> next_balance(
      const raft::core& core, raft::configuration c) const;
  /// Turns the feature on in `c`. Errors: failed_precondition – which members lack it.
  [[nodiscard]] absl::Status use_kinds(raft::configuration& c) const;
  [[nodiscard]] member_kind kind_of_newcomer(
      const peer_hello& g, const raft::configuration& c, const std::set<node_id>& replaced) const;
  [[nodiscard]] std::string why_kinds_prevent_founding() const;
  [[nodiscard]] std::map<std::string, std::string> newcomers() const;
  [[nodiscard]] std::set<std::string> expected() const;
  [[nodiscard]] std::optional<raft::input> form_cluster() const;
  [[nodiscard]] raft::configuration first_configuration() const;
  [[nodiscard]] bool is_wanted_without(const std::string& name) const;
  [[nodiscard]] absl::Status admit(const peer_hello& g, raft::configuration& c) const;
  [[nodiscard]] std::string who_cannot_reach(const raft::core& core, const peer_hello& g) const;
  [[nodiscard]] bool is_running(const raft::core& core, node_id member) const;
  [[nodiscard]] absl::Status check_name(const raft::core& core, const peer_hello& g) const;
  void drop_needless_successors(const raft::core& core, raft::configuration& c) const;
  void refresh(raft::configuration& c) const;
  [[nodiscard]] std::set<std::string> offers_of(const raft::configuration& c, node_id member) const;
  void turn_on_wanted(const raft::core& core, raft::configuration& c) const;
  [[nodiscard]] std::string usable_address(const raft::member_facts& facts) const;
  [[nodiscard]] std::string why_not_taken_in() const;
  [[nodiscard]] std::optional<raft::configuration> next_removal(
      const raft::core& core, const raft::configuration& c) const;

  membership_setup own_;
  std::map<node_id, peer_hello> greeted_;  // that are connected
  std::set<node_id> reached_by_;
  std::map<node_id, log_time> waiting_since_;  // newcomers, as this leader knows them
  std::map<std::string, log_time> to_remove_;  // and when that was asked for
  std::set<std::string> wanted_;               // features
  std::optional<std::uint64_t> wanted_quota_;
  std::set<node_id> removed_reserves_;
  std::set<node_id> stopping_;  // until they greet again
  index_t heard_at_;
  raft::configuration heard_;
};

}  // namespace atomix::actors
