// SPDX-License-Identifier: Apache-2.0
/// \file Draws the programs of a run, and when each client calls them.
#pragma once

#include "sim/service/scenario/drawn_scenario.hpp"
#include "sim/world/engine/world.hpp"

#include <vector>

namespace atomix::sim {

/// `is_catalog`: the programs are ours, not a user's. Requires: the faults and knobs of `drawn` are
/// final, and `limits` leave nothing open.
[[nodiscard]] std::vector<planned_call> draw_calls(
    const world& w, const scenario_limits& limits, const scenario& drawn, bool is_catalog);

/// Keeps only calls to the types of format 1; the others need all replicas to be upgraded. Returns
/// false if there are no such calls.
bool leave_first_types(std::vector<planned_call>& calls);

}  // namespace atomix::sim
