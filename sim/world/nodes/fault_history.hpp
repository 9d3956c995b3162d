// SPDX-License-Identifier: Apache-2.0
/// \file The faults of a run that excuse a guest for a timeout, or for a refusal to start.
#pragma once

#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace atomix::sim {

/// The guests of a run share one, through `guest_stage::shared`.
class fault_history {
 public:
  void set_plan(const fault_plan& plan) { faults_ = plan.faults; }
  void note_damage(const node_disk& disk) { damaged_.insert(&disk); }

  /// Whether a fault has destroyed data that was synced to this disk.
  [[nodiscard]] bool is_damaged(const node_disk& disk) const { return damaged_.contains(&disk); }
  /// Whether a fault on any computer may have delayed a call that has waited from `since` to `now`.
  [[nodiscard]] bool explains_wait(sim_time since, sim_time now) const {
    constexpr sim_duration time_to_recover = 25 * second;
    return std::ranges::any_of(faults_, [since, now](const fault& f) {
      const bool has_no_end = f.lasting || damages_disk(f.kind);
      return f.start <= now && (has_no_end || since <= f.start + f.duration + time_to_recover);
    });
  }

 private:
  std::vector<fault> faults_;
  std::set<const node_disk*> damaged_;  // only looked up
};

}  // namespace atomix::sim
