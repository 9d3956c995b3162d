// SPDX-License-Identifier: Apache-2.0
/// \file Checks the log time of entries: it follows the leader's clock, stands still without a
/// leader, and continues from there with the next one.
#pragma once

#include "sim/service/history/history_violation.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/engine/violations.hpp"

#include "raft/core/core.hpp"
#include "raft/core/entry.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace atomix::sim {

/// Checks that log time never goes back and never runs ahead of real time, however often leaders
/// change. Otherwise times to live would end too early.
class passing_time {
 public:
  /// Clocks that are trusted differ from real time by `drift_ppm` at most.
  explicit passing_time(bool clocks_trusted, std::uint64_t drift_ppm = 10'000)
      : clocks_trusted_(clocks_trusted), drift_ppm_(drift_ppm) {}

  void distrust_clocks() { clocks_trusted_ = false; }
  /// Checks the next entry, which was committed at `at`. Requires: entries come in order.
  [[nodiscard]] std::optional<history_violation> follow(const raft::entry& e, sim_time at);

 private:
  bool clocks_trusted_;
  std::uint64_t drift_ppm_;
  std::optional<sim_time> begin_;  // when the first entries were committed
  log_time begin_time_;            // the log time of the last of those entries
  log_time last_;
};

/// Checks that a leader's log time follows its clock: never ahead, and behind only by ticks. Long
/// waits for a commit do not count. Each leader continues from the time that the previous one told
/// it, and not from beyond what that one had counted.
class leaders_time {
 public:
  explicit leaders_time(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) { nodes_[id].name = std::move(name); }
  /// Sets the function that reads a node's own clock, in milliseconds.
  void know_clocks(std::function<std::uint64_t(node_id)> shown) { shown_ms_ = std::move(shown); }
  void restarted(node_id id);
  /// `now` is the core's status after the step.
  void stepped(const raft::status& now, const raft::input& in, const raft::effects& out);

 private:
  struct node_facts {
    std::string name;
    term_t leads;  // the term in which it leads; none: it does not lead
    // The log time and the node's clock at the first entry that it wrote in this term:
    log_time first;
    std::uint64_t shown_ms = 0;
    // Its waits for a commit in this term:
    index_t commit;
    std::optional<std::uint64_t> waits_since_ms;
    std::uint64_t stalled_ms = 0;  // the excess of the finished waits that were too long
    std::uint64_t stalls = 0;
    // The end of its log before the step, and the time that the leader of that term last told it:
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
  std::map<term_t, log_time> counted_;  // the log time that the leader of each term reached
  std::function<std::uint64_t(node_id)> shown_ms_;  // null: this check is off
};

}  // namespace atomix::sim
