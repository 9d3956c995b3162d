// SPDX-License-Identifier: Apache-2.0
/// \file What guests add to a scenario: their kernel, their calls, and a time to start.
#pragma once

#include "sim/run/scenario/scenario.hpp"

#include <set>

namespace atomix::sim {

/// Adds the calls of the nodes that take some. They come at random times, and often in bursts.
[[nodiscard]] scenario with_calls_of_guests(scenario drawn);
/// Adds the actions and the upgrades of the roles that have some.
[[nodiscard]] scenario with_commands_of_roles(scenario drawn);
/// In some runs, adds a crash of one of the `kinds` in the first start of a guest. Without
/// `hits_all`, that is a strict one.
[[nodiscard]] scenario with_crash_in_first_start(
    scenario drawn, const std::set<fault_kind>& kinds, bool hits_all);
/// Returns the scenario with all its faults and calls so much later.
[[nodiscard]] scenario delayed(scenario planned, sim_duration by);

}  // namespace atomix::sim
