// SPDX-License-Identifier: Apache-2.0
/// \file Disks of members that are put back to an earlier image, emptied, damaged or slow.
#pragma once

#include "sim/service/operator/context/extra_server.hpp"
#include "sim/world/plans/partition_shapes.hpp"

#include <memory>
#include <optional>
#include <set>

namespace atomix::sim {

class disk_mistakes {
 public:
  explicit disk_mistakes(operator_context& context) : context_(context) {}

  void slow_down_all(const fault& f);
  void damage_snapshot(const fault& f);
  /// Damages a snapshot after the faults, when no new snapshot is due soon. Lets the world run.
  void damage_snapshot_at_rest(const fault& f);
  void put_back(const fault& f);
  void empty_founder(const fault& f);

  /// Called within each step of a core.
  void stepped(const raft::status& now);

 private:
  /// Only the leader can tell the member what it has lost. So the member is cut off from all
  /// others, and gets its real disk again if that leader's term ends first.
  struct earlier_image {
    std::size_t replica = 0;
    node_id leader;
    term_t term;
    host_pairs blocked;
    bool is_ending = false;
  };

  [[nodiscard]] bool can_damage_snapshot() const;
  void damage_snapshot_now(const fault& f);
  [[nodiscard]] bool has_acknowledged_more(std::size_t replica, index_t than) const;
  void start_image(const fault& f, std::size_t replica, std::unique_ptr<disk> image);
  void end_image();
  void found_second_cluster(std::size_t replica);
  void block(const host_pairs& pairs, bool is_blocked);

  operator_context& context_;
  std::optional<earlier_image> image_;
  // Replicas with a damaged snapshot; the other one must stay intact.
  std::set<std::size_t> damaged_;
  std::unique_ptr<extra_server> founder_;
};

}  // namespace atomix::sim
