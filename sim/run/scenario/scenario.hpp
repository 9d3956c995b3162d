// SPDX-License-Identifier: Apache-2.0
/// \file The explicit part of a run: the cluster, its knobs, the faults and the calls of clients,
/// all drawn before anything happens. What is left to chance after that is *noise* (delays, who
/// runs next), keyed by place and count: so one fault or call can be taken away and the rest of the
/// world stays as it was. That is what makes shrinking work.
#pragma once

#include "sim/run/scenario/focus.hpp"
#include "sim/service/cluster/cluster.hpp"
#include "sim/service/history/fault_free_window.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/network/links.hpp"
#include "sim/world/nodes/planned_call.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/fitted_plan.hpp"
#include "sim/world/plans/placed_fault.hpp"
#include "sim/world/plans/plan_text.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

struct scenario {
  std::uint64_t seed = 1;  ///< the seed of the noise
  sim_duration time = 0;   ///< the time with faults and calls; the calm end follows
  cluster_options cluster;
  link_quality network;  ///< the quality of every link without a fault
  /// If true, all frames take equally long, and none overtakes another.
  bool calm_noise = false;
  /// Bit i is set if replica i is healed for the calm end; these replicas are a majority. For any
  /// other replica, bit 32 + i is set if it stays down, and clear if it stays cut off.
  std::uint64_t core = ~std::uint64_t{0};
  std::vector<user_node> nodes = {};  ///< the nodes of a user's system
  fault_plan faults;
  std::vector<planned_call> calls;  ///< sorted by time
  /// The focus that the scenario was drawn with. Only summaries use it, and files omit it.
  run_focus focus = run_focus::none;
  std::vector<placed_fault> placed = {};  ///< sorted by start

  /// Without a cluster there are neither replicas nor clients.
  [[nodiscard]] bool has_cluster() const { return cluster.replicas != 0; }
  [[nodiscard]] host_counts hosts() const { return {cluster.replicas, cluster.clients, nodes}; }
  /// Returns one line for each fault.
  [[nodiscard]] std::string faults_text() const;
  /// Returns a text such as "5 replicas, 1 client, 3 faults, 40 calls".
  [[nodiscard]] std::string size_text() const;
  /// Returns the time without faults between the last fault and the calm end, or `now` if that is
  /// earlier. It may contain a permanent fault that spares a majority. The window is empty on a
  /// network that loses or corrupts frames.
  [[nodiscard]] fault_free_window fault_free_window_until(sim_time now) const;
  /// The part of the run in which sessions have had time to adapt to distance, if that is its only
  /// fault.
  [[nodiscard]] fault_free_window distant_window_until(sim_time now) const;
};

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
  bool has_versions = false;  ///< this and the next six fields: see `system_description`
  bool has_upgrade = false;
  bool has_processes = false;
  bool embeds_replicas = false;
  bool has_cluster = true;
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
