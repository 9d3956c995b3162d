// SPDX-License-Identifier: Apache-2.0
/// \file A plan file that fits a world and its sizes, and the faults that it gives for a seed.
#pragma once

#include "sim/world/plans/plan_file.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <memory>

namespace atomix::sim {

/// The kinds that can be injected into real processes without privileges.
[[nodiscard]] const std::set<fault_kind>& real_fault_kinds();

struct plan_world {
  // 0: as the file says, or else as its steps need.
  std::size_t servers = 0;
  std::size_t clients = 0;
  sim_duration time = 0;
  bool is_real = false;
  bool has_processes = false;  ///< a user's processes run on the hosts of the clients
  bool has_cluster = true;     ///< without one, `servers` and `clients` are 0
  std::vector<user_node> nodes = {};

  [[nodiscard]] host_counts hosts() const { return {servers, clients, nodes}; }
  [[nodiscard]] bool has_tags() const { return has_processes || !nodes.empty(); }
};

class fitted_plan {
 public:
  /// Errors: invalid_argument – a step has no possible target, or this world lacks its fault.
  [[nodiscard]] static absl::StatusOr<std::shared_ptr<const fitted_plan>> fit(
      absl::StatusOr<plan_file> file, plan_world world);

  /// The world, with all its sizes filled in.
  [[nodiscard]] const plan_world& world() const { return world_; }
  /// Draws the faults. The simulator and real runs get the same ones from the same `rng`.
  [[nodiscard]] fault_plan faults(prng rng) const;

 private:
  fitted_plan(plan_file file, plan_world world)
      : file_(std::move(file)), world_(std::move(world)) {}

  plan_file file_;
  plan_world world_;
};

}  // namespace atomix::sim
