// SPDX-License-Identifier: Apache-2.0
/// \file Keeps faults from overlapping so much that no call succeeds. Such a run would check
/// nothing of what clients see.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

#include "raft/base/prng.hpp"

namespace atomix::sim {

/// If the faults of `plan` fill nearly all of `time`, ends or drops those that fall into a drawn
/// gap of some seconds. Runs that are too short for a gap stay as they are.
void leave_gap(prng rng, sim_duration time, fault_plan& plan);
/// The same for a user's programs with our cluster. Their runs may be shorter, so the gap takes at
/// most 35 % of `time`.
void leave_gap_for_users(prng rng, sim_duration time, fault_plan& plan);
/// The same for guests that get calls. They may take long to recover, so the gap grows with `time`.
void leave_gap_for_guests(prng rng, sim_duration time, fault_plan& plan);

}  // namespace atomix::sim
