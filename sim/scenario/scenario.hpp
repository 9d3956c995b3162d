// SPDX-License-Identifier: Apache-2.0
/// \file The explicit part of a run: the cluster, its knobs, the faults and the calls of clients,
/// all drawn before anything happens. What is left to chance after that is *noise* (delays, who
/// runs next), keyed by place and count: so one fault or call can be taken away and the rest of the
/// world stays as it was. That is what makes shrinking work.
#pragma once

#include "sim/cluster/cluster.hpp"
#include "sim/engine/time.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/faults/fitted_plan.hpp"
#include "sim/faults/plan_text.hpp"
#include "sim/history/fault_free_window.hpp"
#include "sim/network/links.hpp"
#include "sim/scenario/focus.hpp"
#include "sim/workload/planned_call.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

struct scenario {
  std::uint64_t seed = 1;  ///< of the noise
  sim_duration time = 0;   ///< with faults and calls; a calm end follows
  cluster_options cluster;
  link_quality network;  ///< of every link that no fault is at
  /// Every frame takes as long as any other, and nobody is overtaken.
  bool calm_noise = false;
  /// Bits: who is healed in the end; bit 32 + i: who of the others is down for ever instead of cut
  /// off. A majority.
  std::uint64_t core = ~std::uint64_t{0};
  std::vector<user_node> nodes = {};  ///< of a user's system
  fault_plan faults;
  std::vector<planned_call> calls;  ///< by time
  /// What it was drawn with. For summaries only: a run does not need it, and files lack it.
  run_focus focus = run_focus::none;

  /// Without a cluster there are neither replicas nor clients.
  [[nodiscard]] bool has_cluster() const { return cluster.replicas != 0; }
  [[nodiscard]] host_counts hosts() const { return {cluster.replicas, cluster.clients, nodes}; }
  /// One line for each fault.
  [[nodiscard]] std::string faults_text() const { return plan_text(faults, hosts()); }
  /// "5 replicas, 1 client, 3 faults, 40 calls"
  [[nodiscard]] std::string size_text() const;
  /// Whether every connection is like one of TCP: whole and in order until it ends, unless a
  /// partition swallows a part and it goes on (`network::has_gaps`).
  [[nodiscard]] bool keeps_frames_in_order() const;
  /// Between its faults and the calm end, or `now`; but for one that lasts and spares a majority.
  /// None on a network that loses or alters frames.
  [[nodiscard]] fault_free_window fault_free_window_until(sim_time now) const;
};

/// What a scenario is drawn from.
struct scenario_limits {
  std::uint64_t seed = 1;
  sim_duration time = 60 * second;
  std::size_t nodes = 5;    ///< 0: drawn, 1 to 7
  std::size_t clients = 3;  ///< 0: drawn, 1 to 6
  std::set<fault_kind> kinds;
  bool disks_lie = false;
  std::size_t programs = 0;  ///< kinds of programs there are; 0: those of the catalog
  /// Empty: drawn, if all kinds of faults are allowed.
  std::optional<run_focus> focus = run_focus::none;
  bool has_versions = false;  ///< these seven as in `system_description`
  bool has_upgrade = false;
  bool has_processes = false;
  bool embeds_replicas = false;
  bool has_cluster = true;
  bool has_calls = true;
  std::vector<user_node> user_nodes = {};
  /// Gives the faults, the time and the sizes. Null: they are drawn.
  std::shared_ptr<const fitted_plan> plan = nullptr;
  /// Adds faults to the others, and gives the sizes.
  std::shared_ptr<const fitted_plan> steps = nullptr;
};

[[nodiscard]] scenario draw_scenario(scenario_limits limits);

}  // namespace atomix::sim
