// SPDX-License-Identifier: Apache-2.0
/// \file This member, and the hellos of the servers that are connected to it. Pure.
#pragma once

#include "actors/rules/membership_setup.hpp"
#include "actors/rules/peer_hello.hpp"

#include "raft/core/core.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Invariant: every caller is connected.
class connected_members {
 public:
  explicit connected_members(membership_setup own) : own_(std::move(own)) {}

  /// Records that `g.id` is connected, and has sent this hello.
  void greeted(peer_hello g);
  /// Records that `peer` has dialled this member and not a predecessor.
  /// Requires: `peer` is connected.
  void reached_by(node_id peer);
  void left(node_id peer);
  /// Gives this member a new id and UUID, with which it continues as a newcomer.
  void renew(node_id self, std::string uuid);
  /// Records the order of `atomix init`. It is never stored, so it ends with the process.
  void order_init(index_t begins_behind) {
    own_.has_init_order = true;
    own_.begins_behind = begins_behind;
  }
  /// Records that this member is about to stop, so that a spare should replace it.
  void begin_stop() { stopping_.insert(own_.self); }

  /// This member's setup. Its `former_addresses` keep only the addresses from which no member has
  /// sent a hello yet.
  [[nodiscard]] const membership_setup& own() const { return own_; }
  [[nodiscard]] const std::map<node_id, peer_hello>& hellos() const { return greeted_; }
  /// The peers that have dialled this member.
  [[nodiscard]] const std::set<node_id>& callers() const { return reached_by_; }
  [[nodiscard]] std::set<std::string> names() const;
  [[nodiscard]] bool is_connected(node_id peer) const { return greeted_.contains(peer); }
  [[nodiscard]] bool is_stopping(node_id member) const { return stopping_.contains(member); }
  /// Whether the member is connected, and has answered this leader lately.
  [[nodiscard]] bool is_running(const raft::core& core, node_id member) const;
  /// Whether the peer is connected, and does not know itself to be a member.
  [[nodiscard]] bool is_newcomer(node_id peer) const;
  /// Whether a newcomer is connected that `c` does not name.
  [[nodiscard]] bool has_newcomer(const raft::configuration& c) const;

  /// The other members of the core's configuration that are connected.
  [[nodiscard]] std::vector<node_id> members_in(const raft::core& core) const;
  /// The members that are connected and have `feature`. The list is empty unless this member has it
  /// too.
  [[nodiscard]] std::vector<node_id> peers_with(
      const raft::core& core, const std::string& feature) const;
  /// A feature that the cluster uses and this program does not have; empty: none.
  [[nodiscard]] std::string lacks(const raft::configuration& c) const;
  /// The features that `member` has and that are not on in `c`: as the member says now, or else as
  /// the log has recorded. Empty if neither is known.
  [[nodiscard]] std::set<std::string> offers_of(const raft::configuration& c, node_id member) const;

 private:
  membership_setup own_;
  std::map<node_id, peer_hello> greeted_;
  std::set<node_id> reached_by_;
  std::set<node_id> stopping_;  // members that are about to stop; cleared by their next hello
};

}  // namespace atomix::actors
