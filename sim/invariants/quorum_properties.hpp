// SPDX-License-Identifier: Apache-2.0
/// \file What rests on majorities, across all nodes: leaders are elected by one, do not lead for
/// long without one (thesis 6.2), commit only what no election that might follow could lose
/// (3.6.2), and let reads see all that was committed when they came, which a majority must have
/// confirmed since (6.4), and cannot be deposed by a node with a bad connection (4.2.3, 9.6). And
/// what keeps a majority at work: peers are lost only if they are, who is behind is caught up with
/// by terms (3.5), what a majority holds is committed at once, and terms go by no faster than
/// a node can be elected (3.4). Majorities are those of the configuration that a node goes by.
#pragma once

#include "sim/engine/violations.hpp"

#include "raft/base/ids.hpp"
#include "raft/core/core.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

class quorum_properties {
 public:
  explicit quorum_properties(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) { nodes_[id].name = std::move(name); }
  /// For about so many of its ticks a leader goes on without a majority, and a follower takes
  /// a leader that it does not hear for alive. No more than a heartbeat's are counted together.
  void know_election_ticks(unsigned ticks, unsigned heartbeat = raft::options{}.heartbeat_ticks) {
    election_ticks_ = ticks;
    heartbeat_ticks_ = heartbeat;
  }
  /// What a node has been through: what it has not heard in its sleep it may not hold against
  /// others.
  struct waking {
    sim_time awake = 0;       ///< goes on while it is not stopped
    std::uint64_t leaps = 0;  ///< of its clock, as it was stopped or bent
  };
  void know_waking(std::function<waking(node_id)> ask) { waking_ = std::move(ask); }
  /// Whether two nodes are connected, each with the other, and have been for a moment.
  void know_links(std::function<bool(node_id, node_id)> linked) { linked_ = std::move(linked); }
  void restarted(node_id id);
  /// It never comes back.
  void gone(node_id id) { nodes_[id].gone = true; }

  /// `now`: what `after` shows. `committed`: up to where any node has committed before this step.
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
    std::uint64_t rounds_begun;  // before it came: they confirm nothing about it
  };
  /// How a leader looks for the place where a log matches its own.
  struct way_back {
    std::size_t steps = 0;
    index_t at;     // the lowest that was refused
    index_t asked;  // for which it has asked since, if that is lower
  };
  /// How long a node waits from one pre-vote to the next while nobody else does anything.
  struct pace {
    std::uint64_t ticks = 0;  // since the last one
    std::uint64_t last = 0;   // between the two before
    unsigned repeated = 0;    // in a row
  };
  struct node_facts {
    std::string name;
    bool gone = false;            // it never comes back: its disk was emptied
    raft::configuration members;  // that it goes by
    raft::entry_id configured_by;
    bool fresh = true;  // `log` is that of its last life
    bool leads = false;
    term_t term;
    std::vector<term_t> log;      // terms of its entries, by index - 1; as in memory, if it is down
    std::set<node_id> ballots;    // that came for the present term
    std::set<node_id> pre_votes;  // that came for the next one
    node_id follows;
    std::uint64_t quiet = 0;             // ticks since it heard of whom it follows
    waking heard_at;                     // when it did
    std::optional<std::uint64_t> voted;  // for another, so many ticks ago, and follows since
    pace asks;
    // Of a leader:
    std::map<std::uint64_t, asked_read> reads;   // that are not granted yet
    std::uint64_t round = 0;                     // the last one it began
    std::map<node_id, std::uint64_t> confirmed;  // the last one that each has confirmed
    std::map<node_id, std::uint64_t> silence;    // ticks since it heard of each
    std::map<node_id, waking> heard;             // when it did
    std::map<node_id, way_back> refused;         // by those whose logs are not found to match yet
    std::map<node_id, index_t> held;             // what each has on its disk, as it was told
    index_t joint_at;  // of its joint configuration, until that is committed
    raft::configuration joint;
    [[nodiscard]] raft::entry_id last() const {
      return {log.empty() ? term_t{} : log.back(), index_t{log.size()}};
    }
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
  void check_patience(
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
  /// How many of others a node must have on its side.
  [[nodiscard]] static std::size_t others_needed(const node_facts& node) {
    return node.members.voters.size() / 2;
  }
  [[nodiscard]] std::string names_of(const std::set<node_id>& who) const;
  void add(std::string property, std::string sentence, const node_facts& node) {
    findings_.add(std::move(property), std::move(sentence), node.name);
  }

  findings& findings_;
  std::map<node_id, node_facts> nodes_;
  std::set<term_t> campaigns_;                        // that had a candidate, and the first one
  std::set<std::pair<term_t, node_id>> handed_over_;  // elections that a leader asked for
  unsigned election_ticks_ = 0;                       // 0: nobody asks
  unsigned heartbeat_ticks_ = 0;
  std::function<waking(node_id)> waking_;         // null: nobody asks
  std::function<bool(node_id, node_id)> linked_;  // null: nobody asks
};

}  // namespace atomix::sim
