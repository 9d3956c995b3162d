// SPDX-License-Identifier: Apache-2.0
/// \file Draws the parts of a scenario that do not depend on the kind of system.
#pragma once

#include "sim/run/run_options.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <vector>

namespace atomix::sim {

[[nodiscard]] link_quality draw_network(prng rng);

/// Adds the faults of `steps`, which may be null, and draws those of users' nodes and processes.
void add_faults_of_users(
    const world& w,
    const fault_pools& pools,
    const plan_limits& limits,
    const fitted_plan* steps,
    fault_plan& drawn);

/// Draws the scenario of a system that has only these nodes.
[[nodiscard]] scenario draw_nodes(const std::vector<user_node>& nodes, const run_options& options);

}  // namespace atomix::sim
