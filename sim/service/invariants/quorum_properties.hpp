// SPDX-License-Identifier: Apache-2.0
/// \file Checks, across all nodes, the properties that rest on majorities. A majority is one of the
/// configuration that the node uses.
/// Safety:
/// - A leader is elected by a majority, and does not lead for long without one (thesis 6.2).
/// - It commits only what no later election could lose (3.6.2).
/// - A read sees all that was committed when it came, and a majority confirms it afterwards (6.4).
/// - A node with a bad connection cannot depose a leader (4.2.3, 9.6).
/// Progress:
/// - A peer is reported as lost only if it really is lost.
/// - The search for a lagging follower's log goes back by whole terms (3.5).
/// - What a majority holds is committed at once.
/// - Terms do not pass faster than a node can be elected (3.4).
#pragma once

#include "sim/service/invariants/entry_terms.hpp"
#include "sim/world/engine/violations.hpp"

#include "raft/base/ids.hpp"
#include "raft/core/core.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace atomix::sim {

/// Whether the step begins a node's log with the first entry or the first snapshot of its cluster.
[[nodiscard]] bool is_founding(
    const raft::core& after, const raft::input& in, const raft::effects& out);

class quorum_properties {
 public:
  explicit quorum_properties(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) {
    nodes_[id].name = std::move(name);
    nodes_[id].gone = false;
  }
  /// Sets the timing. A leader may go on without a majority, and a follower may trust a silent
  /// leader, for about `ticks`. At most `heartbeat` ticks are counted at once.
  void know_election_ticks(unsigned ticks, unsigned heartbeat = raft::options{}.heartbeat_ticks) {
    election_ticks_ = ticks;
    heartbeat_ticks_ = heartbeat;
  }
  /// How long a node has been running. Silence while it was paused must not count against others.
  struct waking {
    sim_time awake = 0;       ///< a time that advances only while the node is not paused
    std::uint64_t leaps = 0;  ///< the number of its clock's jumps, by pauses or by faults
  };
  void know_waking(std::function<waking(node_id)> ask) { waking_ = std::move(ask); }
  /// Sets the function that says whether two nodes have been connected both ways for a moment.
  void know_links(std::function<bool(node_id, node_id)> linked) { linked_ = std::move(linked); }
  void restarted(node_id id);
  /// Records that the node does not come back, unless it is added again.
  void gone(node_id id) { nodes_[id].gone = true; }

  /// `now` is the status of `after`. `committed` is the highest index that any node had committed
  /// before this step.
  void stepped(
      const raft::core& after,
      const raft::status& now,
      const raft::input& in,
      const raft::effects& out,
      index_t committed);
  /// `leader` is the first to commit up to `last`.
  void committed(node_id leader, const raft::entry_id& last);

 private:
  struct asked_read {
    index_t committed;           // when it came
    std::uint64_t rounds_begun;  // the read rounds begun before it came, which cannot confirm it
  };
  /// A leader's search for the place where a follower's log matches its own.
  struct way_back {
    std::size_t steps = 0;
    index_t at;     // the lowest index that was refused
    index_t asked;  // the index that the leader has tried since, if that is lower
  };
  /// The intervals between a node's pre-votes while no other node acts.
  struct pace {
    std::uint64_t ticks = 0;  // since the last pre-vote
    std::uint64_t last = 0;   // the previous interval
    unsigned repeated = 0;    // equal intervals in a row
  };
  struct node_facts {
    std::string name;
    bool gone = false;            // it never comes back: its disk was emptied
    raft::configuration members;  // the configuration that it uses
    raft::entry_id configured_by;
    bool fresh = true;  // it has restarted, and `log` is still that of its last life
    bool leads = false;
    term_t term;
    entry_terms log;              // as in memory, if it is down
    std::set<node_id> ballots;    // the votes that it got for the current term
    std::set<node_id> pre_votes;  // the pre-votes that it got for the next term
    node_id follows;
    std::uint64_t quiet = 0;  // ticks since it last heard from its leader
    waking heard_at;          // its `waking` at that time
    // Ticks since it voted for another node, if it has followed since.
    std::optional<std::uint64_t> voted;
    pace asks;
    // The remaining fields are for a leader.
    std::map<std::uint64_t, asked_read> reads;   // the reads that are not granted yet
    std::uint64_t round = 0;                     // the last read round that it began
    std::map<node_id, std::uint64_t> confirmed;  // the last round that each follower has confirmed
    std::map<node_id, std::uint64_t> silence;    // ticks since it heard from each follower
    std::map<node_id, waking> heard;             // its `waking` at that time
    std::map<node_id, way_back> refused;         // for the followers whose logs do not match yet
    std::map<node_id, index_t> held;             // what each follower has reported as durable
    index_t joint_at;  // the index of its joint configuration, until that is committed
    raft::configuration joint;
    [[nodiscard]] raft::entry_id last() const { return log.last(); }
  };

  void follow_log(node_facts& node, const raft::core& after, const raft::effects& out);
  void hear(node_id self, node_facts& node, const raft::received& in);
  [[nodiscard]] bool sticks_to_leader(
      const node_facts& node, node_id asking, const raft::vote_request& asked) const;
  void check_ballot(const raft::status& now, const raft::received& in, const raft::effects& out);
  void check_lost(const node_facts& node, const raft::status& now, const raft::input& in);
  void check_forgotten(const node_facts& node, const raft::status& now, const raft::input& in);
  [[nodiscard]] bool has_just_heard(node_id self, const waking& then) const;
  void check_stepped_down(const node_facts& node, const raft::status& now, const raft::input& in);
  void follow_leader(
      node_facts& node, const raft::status& now, const raft::input& in, const raft::effects& out);
  void check_way_back(node_facts& leader, const raft::received& in);
  static void follow_way_back(node_facts& leader, const raft::effects& out);
  void check_hint(const node_facts& node, const raft::received& in, const raft::effects& out);
  void check_campaign(node_facts& node, const raft::status& now, const raft::input& in);
  void check_term(const node_facts& node, const raft::status& now);
  void check_timeout(
      node_facts& node, const raft::status& now, const raft::input& in, const raft::effects& out);
  void check_pace(
      node_facts& node, const raft::status& now, const raft::input& in, const raft::effects& out);
  void check_elected(const node_facts& leader);
  void check_reads(
      node_id self, const raft::input& in, const raft::effects& out, index_t committed);
  void check_read(node_id self, const node_facts& node, const asked_read& asked, index_t granted);
  void check_majority(node_id self, std::uint64_t ticks);
  void check_prompt(node_facts& leader, const raft::status& now, const raft::input& in);
  void check_joint_commit(node_facts& leader, const raft::status& now);
  [[nodiscard]] bool could_win(const node_facts& candidate) const;
  static void follow_members(node_facts& node, const raft::core& after);
  /// How many other voters a node needs for a majority.
  [[nodiscard]] static std::size_t others_needed(const node_facts& node) {
    return node.members.voters.size() / 2;
  }
  [[nodiscard]] std::string names_of(const std::set<node_id>& who) const;
  void add(std::string property, std::string sentence, const node_facts& node) {
    findings_.add(std::move(property), std::move(sentence), node.name);
  }

  findings& findings_;
  std::map<node_id, node_facts> nodes_;
  std::set<term_t> campaigns_;  // the terms that had a candidate, and the first term
  std::set<std::pair<term_t, node_id>> handed_over_;  // elections that a leader asked for
  unsigned election_ticks_ = 0;                       // 0: the checks of timing are off
  unsigned heartbeat_ticks_ = 0;
  std::function<waking(node_id)> waking_;         // null: not known
  std::function<bool(node_id, node_id)> linked_;  // null: not known
};

}  // namespace atomix::sim
