// SPDX-License-Identifier: Apache-2.0
/// \file Draws when the files of replicas are damaged, and how often the replicas scrub them.
#pragma once

#include "sim/service/scenario/drawn_scenario.hpp"

namespace atomix::sim {

struct kind_of_run {
  bool has_users_programs = false;
  bool is_quiet = false;  ///< it has no faults after its first quarter
};

/// Runs of users' programs get such damage only if they name its fault.
/// Requires: the other faults are drawn.
void draw_file_damage(prng rng, const scenario_limits& limits, kind_of_run run, scenario& drawn);

}  // namespace atomix::sim
