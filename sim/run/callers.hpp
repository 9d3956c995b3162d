// SPDX-License-Identifier: Apache-2.0
/// \file Who makes the calls of a run.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/world/engine/numbered_names.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

[[nodiscard]] inline std::vector<std::string> names_of_callers(
    const scenario& what, bool embeds_replicas) {
  std::vector<std::string> names = numbered_names("c", what.cluster.clients);
  for (std::string& name : numbered_names("n", embeds_replicas ? what.cluster.replicas : 0))
    names.push_back(std::move(name));
  for (const user_node& node : what.nodes)
    names.push_back(node.name);
  return names;
}

/// Whether only guests make calls, and all have answered their last ones. Their checks follow.
[[nodiscard]] inline bool are_calls_over(const scenario& what, const guest_stage& guests) {
  return !what.has_cluster() && std::ranges::all_of(what.nodes, &user_node::has_command)
         && guests.calm_since() && guests.have_all_reached(guest_phase::recovered);
}

}  // namespace atomix::sim
