// SPDX-License-Identifier: Apache-2.0
/// \file Joins the placed faults of a scenario to the guests and the faults of its run.
#pragma once

#include "sim/world/nodes/node_faults.hpp"
#include "sim/world/nodes/node_places.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace atomix::sim {

class placed_faults {
 public:
  placed_faults(world& w, fault_actions& actions, user_processes& processes, node_faults& faults)
      : world_(w), actions_(actions), processes_(processes), faults_(faults) {}
  placed_faults(const placed_faults&) = delete;
  placed_faults& operator=(const placed_faults&) = delete;
  ~placed_faults();

  /// Notes what each later power cut loses, as a possible cause of a failure.
  void explain_losses();
  /// Call it when the guests are ready. `plan` outlives this, and nothing of it fires after `end`.
  void begin(
      std::span<const placed_fault> plan, sim_time end, place_learning learning, bool explains);
  /// See `node_places::extend_faults`. Requires: the run learns.
  void extend(std::span<const placed_fault> plan);

 private:
  [[nodiscard]] node_disk& watched_disk_of(std::size_t node);
  void strike(const placed_fault& placed);
  void tell_losses(const std::string& node, const std::vector<std::string>& losses);

  world& world_;
  fault_actions& actions_;
  user_processes& processes_;
  node_faults& faults_;
  std::vector<node_disk*> watched_;
  std::optional<run_features> features_;
};

}  // namespace atomix::sim
