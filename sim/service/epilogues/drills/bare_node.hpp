// SPDX-License-Identifier: Apache-2.0
/// \file A Raft core with the least that it needs around it: a disk in memory, and a state machine
/// without state. The caller decides when each piece of its work is done.
#pragma once

#include "sim/service/invariants/raft_properties.hpp"

#include "raft/core/core.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

namespace atomix::sim {

class bare_node {
 public:
  using sender = std::function<void(raft::outbound)>;

  /// The node starts stopped. `log` is on its disk, from index 1 on.
  bare_node(
      raft::options options, std::vector<raft::entry> log, raft_properties& checks, sender send);

  /// Loses all that is not durable.
  void crash();
  void start();
  /// Null if the node is not running.
  [[nodiscard]] const raft::core* core() const { return core_ ? &*core_ : nullptr; }
  [[nodiscard]] bool leads() const;

  // These do nothing if the node is not running.
  void step(const raft::input& in);
  void tick();
  /// Completes the oldest save, and sends what has waited for it.
  void finish_save();
  void finish_loads();
  void report_applied();
  /// Takes a snapshot of what is committed, and cuts the log at the previous snapshot.
  void take_snapshot();

  /// The leader whose snapshot this node needs; none if it needs none, or is already fetching one.
  [[nodiscard]] node_id needs_snapshot_of() const { return fetched_ ? node_id{} : snapshot_from_; }
  [[nodiscard]] const raft::log_start& snapshot() const { return snapshot_; }
  void begin_fetch(const raft::log_start& snapshot) { fetched_ = snapshot; }
  void finish_fetch();

 private:
  struct open_save {
    raft::save_batch batch;
    std::vector<raft::outbound> promises;
  };

  void write(raft::save_batch batch);
  void apply(const raft::entry& e);
  /// The durable entries from that index on; none if the log begins later.
  [[nodiscard]] std::vector<raft::entry> read_from(index_t first) const;

  raft::options options_;
  raft_properties& checks_;
  sender send_;
  std::uint64_t now_ms_ = 0;

  // The state on the node's disk:
  raft::hard_state state_;
  index_t log_behind_;
  std::vector<raft::entry> log_;
  raft::log_start snapshot_;

  // The state of one process, which a crash loses:
  std::optional<raft::core> core_;
  raft::log_start applied_;
  std::deque<open_save> saves_;
  std::vector<raft::load_request> loads_;
  node_id snapshot_from_;
  std::optional<raft::log_start> fetched_;
};

}  // namespace atomix::sim
