// SPDX-License-Identifier: Apache-2.0
/// \file What holds of the time that entries of the log bear: it goes with the clock of whoever
/// leads, stands still without a leader, and goes on from there with the next one.
#pragma once

#include "sim/engine/time.hpp"
#include "sim/engine/violations.hpp"
#include "sim/history/history_violation.hpp"

#include "raft/core/core.hpp"
#include "raft/core/entry.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace atomix::sim {

/// Of a whole log: its time never goes back, and however often leaders change, it never runs ahead
/// of real time. What lives for a time would end too early.
class passing_time {
 public:
  /// Clocks that are trusted differ from real time by `drift_ppm` at most.
  explicit passing_time(bool clocks_trusted, std::uint64_t drift_ppm = 10'000)
      : clocks_trusted_(clocks_trusted), drift_ppm_(drift_ppm) {}

  /// `at`: when `e` was committed. Requires: entries come in order.
  [[nodiscard]] std::optional<history_violation> follow(const raft::entry& e, sim_time at);

 private:
  bool clocks_trusted_;
  std::uint64_t drift_ppm_;
  std::optional<sim_time> begin_;  // when the first ones were committed
  log_time begin_time_;            // of the last one of these
  log_time last_;
};

/// What lives for a time, or is waited for, ends when that time has passed for the leader, whatever
/// held it up: not sooner, and later by ticks only. Long waits for a commit do not count. Each
/// leader goes on from what it was told by the one before, and not from more than that one had
/// counted.
class leaders_time {
 public:
  explicit leaders_time(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) { nodes_[id].name = std::move(name); }
  /// What a node's own clock shows, in milliseconds.
  void know_clocks(std::function<std::uint64_t(node_id)> shown) { shown_ms_ = std::move(shown); }
  void restarted(node_id id);
  /// `now`: what the core shows after the step.
  void stepped(const raft::status& now, const raft::input& in, const raft::effects& out);

 private:
  struct node_facts {
    std::string name;
    term_t leads;  // none: does not
    // Of the first entry that it wrote in this term:
    log_time first;
    std::uint64_t shown_ms = 0;
    // Of its waits for a commit in this term:
    index_t commit;
    std::optional<std::uint64_t> waits_since_ms;
    std::uint64_t stalled_ms = 0;  // by which those that have ended were too long
    std::uint64_t stalls = 0;
    // Of its log before the step, and what the leader of that term told it last:
    raft::entry_id last;
    log_time last_time;
    term_t told_in;
    log_time told;
  };

  static void follow_commits(node_facts& leader, const raft::status& now, std::uint64_t shown_ms);
  void check(const node_facts& leader, const raft::entry& e, std::uint64_t shown_ms);
  void check_start(const node_facts& leader, const raft::entry& first);
  void hear(node_facts& node, const raft::heartbeat& m);

  findings& findings_;
  std::map<node_id, node_facts> nodes_;
  std::map<term_t, log_time> counted_;              // by the leader of each term, until it ended
  std::function<std::uint64_t(node_id)> shown_ms_;  // null: nobody asks
};

}  // namespace atomix::sim
