// SPDX-License-Identifier: Apache-2.0
/// \file What nodes have promised to each other: votes, and entries that they hold. A promise
/// counts once it has arrived: one that a crash cut off before was never given. A node that has
/// given one must know of it forever: in memory, after each start, on its media.
#pragma once

#include "sim/world/engine/violations.hpp"

#include "raft/base/ids.hpp"
#include "raft/core/core.hpp"

#include <absl/functional/function_ref.h>

#include <map>
#include <string>
#include <utility>

namespace atomix::sim {

/// The newest promises of one node, which imply all earlier ones.
struct promised {
  term_t vote_term;  ///< of the last vote that arrived; none: it never voted
  node_id vote;
  term_t ack_term;       ///< the term of the leader that got the last acknowledgement
  raft::entry_id acked;  ///< it holds the leader's log up to here

  using holds = absl::FunctionRef<bool(const raft::entry_id&)>;
  /// Returns a message that says which promise a node with this state and these entries has
  /// forgotten; empty if none. A leader of a later term may replace entries.
  [[nodiscard]] std::string forgotten_by(const raft::hard_state& state, holds held) const;
};

class promises {
 public:
  explicit promises(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) { nodes_[id].name = std::move(name); }
  /// Marks the node as restarted, so that its next state is checked against its promises.
  void restarted(node_id id) { nodes_[id].fresh = true; }
  /// Checks a node's state after a step. After a restart it must include all that the node has
  /// promised.
  void stepped(const raft::core& after, const raft::status& now);

  /// Records that a vote has arrived at the candidate.
  void voted(node_id voter, node_id candidate, term_t term);
  /// Records that a leader of `term` has heard that `follower` holds `last`, an entry of its log.
  void acknowledged(node_id follower, term_t term, const raft::entry_id& last);

  [[nodiscard]] const promised& of(node_id id) const { return nodes_.at(id).given; }

 private:
  struct node {
    std::string name;
    bool fresh = true;  // it is down, or has not reported its state since its start
    raft::hard_state state;
    promised given;
  };

  findings& findings_;
  std::map<node_id, node> nodes_;
};

}  // namespace atomix::sim
