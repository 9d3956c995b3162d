// SPDX-License-Identifier: Apache-2.0
/// \file Checks that leaders send no redundant traffic, which gives no wrong answers but overloads
/// a cluster. Unacknowledged entries are resent at most once per timed heartbeat, and not for the
/// heartbeats of reads. Entries that only carry time are written only when something is due.
/// Appends keep their size limit.
#pragma once

#include "sim/world/engine/violations.hpp"

#include "raft/base/ids.hpp"
#include "raft/core/core.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace atomix::sim {

class redundant_traffic {
 public:
  explicit redundant_traffic(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) { nodes_[id].name = std::move(name); }
  /// Sets the most bytes that an append may carry, not counting its last entry.
  void know_append_bytes(std::size_t most) { append_bytes_max_ = most; }
  void restarted(node_id id);
  /// `now` is the core's status after the step.
  void stepped(const raft::status& now, const raft::input& in, const raft::effects& out);

 private:
  struct node_facts {
    std::string name;
    term_t leads;  // the term in which it leads; none: it does not lead
    // Resends to each follower since the last timed heartbeat.
    std::map<node_id, std::size_t> repeated;
    log_time wanted;                    // the deadline that the machines wait for, if any
    std::optional<log_time> last_time;  // the time of its last entry, once it has written one
  };

  void check_repetitions(node_facts& leader, const raft::input& in, const raft::effects& out);
  void check_time(node_facts& node, const raft::effects& out);
  void check_sizes(const node_facts& leader, const raft::effects& out);

  findings& findings_;
  std::size_t append_bytes_max_ = ~std::size_t{0};
  std::map<node_id, node_facts> nodes_;
};

}  // namespace atomix::sim
