// SPDX-License-Identifier: Apache-2.0
/// \file Draws a scenario of our cluster from a seed.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"
#include "sim/world/plans/fitted_plan.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

/// What a scenario is drawn from.
struct scenario_limits {
  std::uint64_t seed = 1;
  sim_duration time = 60 * second;
  std::size_t nodes = 5;    ///< 0: drawn, 1 to 7
  std::size_t clients = 3;  ///< 0: drawn, 1 to 6
  std::set<fault_kind> kinds;
  bool disks_lie = false;
  std::size_t programs = 0;  ///< number of client programs; 0: those of the catalog
  /// If empty, the focus is drawn, provided that all kinds of faults are allowed.
  std::optional<run_focus> focus = run_focus::none;
  bool has_versions = false;  ///< this and the next five fields: see `cluster_description`
  bool has_upgrade = false;
  bool has_processes = false;
  bool embeds_replicas = false;
  bool has_calls = true;
  std::vector<user_node> user_nodes = {};
  /// A plan that fixes the faults, the time and the sizes. If null, they are drawn.
  std::shared_ptr<const fitted_plan> plan = nullptr;
  /// A plan whose faults are added to the others. It also fixes the sizes.
  std::shared_ptr<const fitted_plan> steps = nullptr;
  disk_model disks = disk_model::posix;
  std::string sure_program = {};  ///< an added program of the catalog that is not left to chance
};

[[nodiscard]] scenario draw_scenario(scenario_limits limits);

}  // namespace atomix::sim
