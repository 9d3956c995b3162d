// SPDX-License-Identifier: Apache-2.0
/// \file Draws whether the replicas of a run mend damaged files, and when files are damaged.
#pragma once

#include "sim/run/scenario/scenario.hpp"

namespace atomix::sim {

struct kind_of_run {
  bool has_users_programs = false;
  bool is_quiet = false;  ///< it has no faults after its first quarter
};

/// Replicas mend damage unless the plan expects them to refuse it. Runs of users' programs keep
/// their traces, and so mend only if they name the fault.
/// Requires: the other faults are drawn.
void draw_mending(prng chance, const scenario_limits& limits, kind_of_run run, scenario& drawn);

}  // namespace atomix::sim
