// SPDX-License-Identifier: Apache-2.0
/// \file Distance in drawn runs: long links, hidden leaders, slow processors and wrong clocks.
#pragma once

#include "sim/service/scenario/cluster_scenario.hpp"

#include <set>

namespace atomix::sim {

/// Makes one of the allowed kinds of distance the only fault of some runs, for all of their time.
/// Only then can a check demand that sessions stay.
void draw_steady_distance(prng rng, const std::set<fault_kind>& allowed, scenario& drawn);

/// Removes wrong clocks if one could be a majority.
void spare_clocks_of_majorities(scenario& drawn);

}  // namespace atomix::sim
