// SPDX-License-Identifier: Apache-2.0
/// \file What guests add to a scenario: their calls, and a time to start.
#pragma once

#include "sim/run/scenario/scenario.hpp"

namespace atomix::sim {

/// Adds the calls of the nodes that take some. They come at random times, and often in bursts.
[[nodiscard]] scenario with_calls_of_guests(scenario drawn);
/// Returns the scenario with all its faults and calls so much later.
[[nodiscard]] scenario delayed(scenario planned, sim_duration by);

}  // namespace atomix::sim
