// SPDX-License-Identifier: Apache-2.0
/// \file How long the drawn faults of users' nodes last, and how far their clocks jump.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

namespace atomix::sim {

/// In a third of the runs, lets a partition or pause last for up to `longest`, if that is longer
/// than usual. Otherwise the timeouts of production settings would never fire.
void lengthen_a_fault(prng rng, sim_duration time, sim_duration longest, fault_plan& plan);

/// Ends each drawn fault of nodes after at most `longest`. 0 changes nothing.
void shorten_faults(sim_duration longest, fault_plan& plan);

/// Lets each drawn clock jump of a node move only its time of day, by at most `skew`.
void limit_clock_jumps(prng rng, sim_duration skew, fault_plan& plan);

/// Lets half of the drawn jumps ahead move only the time of day, as a step of NTP does.
void step_times_of_day_ahead(prng rng, fault_plan& plan);

}  // namespace atomix::sim
