// SPDX-License-Identifier: Apache-2.0
/// \file Adds situations to ordinary runs that need several things at once, and so hardly ever
/// arise from faults that are drawn one by one.
#pragma once

#include "sim/service/scenario/cluster_scenario.hpp"

namespace atomix::sim {

/// Adds disk work that spans elections, sessions that become overdue together, goals of balancing
/// beside options, and late cuts of the log. Faults are added only if the limits allow their kind,
/// and end within `limits.duration`.
void draw_combinations(prng rng, const plan_limits& limits, scenario& drawn);

}  // namespace atomix::sim
