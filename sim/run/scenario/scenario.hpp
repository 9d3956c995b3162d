// SPDX-License-Identifier: Apache-2.0
/// \file The explicit part of a run: the hosts, their settings, the faults and the calls of
/// clients, all drawn before anything happens. What is left to chance after that is *noise*
/// (delays, who runs next), keyed by place and count: so one fault or call can be taken away and
/// the rest of the world stays as it was. That is what makes shrinking work.
#pragma once

#include "sim/run/scenario/system_settings.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/network/links.hpp"
#include "sim/world/nodes/planned_call.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/placed_fault.hpp"
#include "sim/world/plans/plan_text.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::sim {

struct scenario {
  std::uint64_t seed = 1;  ///< the seed of the noise
  sim_duration time = 0;   ///< the time with faults and calls; the calm end follows
  any_settings settings;
  link_quality network;  ///< the quality of every link without a fault
  /// If true, all frames take equally long, and none overtakes another.
  bool calm_noise = false;
  std::vector<user_node> nodes = {};  ///< the nodes of a user's system
  fault_plan faults;
  std::vector<planned_call> calls;        ///< sorted by time
  std::vector<placed_fault> placed = {};  ///< sorted by start

  /// Without a cluster there are neither replicas nor clients, only nodes.
  [[nodiscard]] bool has_cluster() const { return settings->replicas != 0; }
  [[nodiscard]] host_counts hosts() const { return {settings->replicas, settings->clients, nodes}; }
  /// Returns one line for each fault.
  [[nodiscard]] std::string faults_text() const;
  /// Returns a text such as "5 replicas, 1 client, 3 faults, 40 calls".
  [[nodiscard]] std::string size_text() const;
};

}  // namespace atomix::sim
