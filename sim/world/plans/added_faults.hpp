// SPDX-License-Identifier: Apache-2.0
/// \file Draws the kinds that `needs_naming` selects. They are added to a finished plan, so they
/// take no turn from the other kinds, and a system that does not name them keeps its seeds.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

#include <vector>

namespace atomix::sim {

/// Draws firewalls, and a read error. Mostly a crash of the same hosts follows that error in the
/// list, so that they start while it lasts. If many kinds are allowed, only some runs get any.
[[nodiscard]] std::vector<fault> draw_added_faults(prng rng, const plan_limits& limits);

/// Adds such faults to the plan of a cluster. A read error may cost a member its vote, so a plan
/// that loses members gets none. If half of the time until `run_ends` is free, one firewall follows
/// all other faults: a later restart or partition would hide a slow recovery.
void add_to_cluster_plan(prng rng, const plan_limits& limits, sim_time run_ends, fault_plan& plan);

}  // namespace atomix::sim
