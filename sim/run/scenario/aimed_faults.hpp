// SPDX-License-Identifier: Apache-2.0
/// \file Faults that wait for whichever rare situation a run reaches. Unlike a focus, they need no
/// list of moments, so they also strike at a probe that is added later.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

namespace atomix::sim {

/// Adds faults that strike at a rare probe. For half of them, a second fault follows the first.
void add_aimed_faults(prng rng, const plan_limits& limits, fault_plan& plan);

}  // namespace atomix::sim
