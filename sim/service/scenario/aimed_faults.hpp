// SPDX-License-Identifier: Apache-2.0
/// \file Faults that are aimed at calls, or at whichever rare situation a run reaches. Unlike a
/// focus, they need no list of moments, so they also strike at a probe that is added later.
#pragma once

#include "sim/world/nodes/planned_call.hpp"
#include "sim/world/plans/fault_plan.hpp"

#include <vector>

namespace atomix::sim {

/// Adds faults that strike at a rare probe. For half of them, a second fault follows the first.
void add_aimed_faults(prng rng, const plan_limits& limits, fault_plan& plan);

/// Moves the calls together into bursts, and resets the connections of one client during each. At a
/// random time, a reset would seldom meet several calls and their events that are under way.
void add_resets_during_bursts(
    prng rng, const plan_limits& limits, std::vector<planned_call>& calls, fault_plan& to);

}  // namespace atomix::sim
