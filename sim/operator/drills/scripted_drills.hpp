// SPDX-License-Identifier: Apache-2.0
/// \file The drills that follow some runs. Each has servers of its own, and draws their faults.
#pragma once

#include "sim/operator/context/operator_context.hpp"

namespace atomix::sim {

/// Runs the drill that the cluster's options name, if any. The replicas and clients of the run are
/// suspended for good. Lets the world run.
void run_scripted_drill(operator_context& context);

// Each drill is defined in a file of its own.
void run_kinds_drill(operator_context& context, prng chance);
void run_reads_drill(operator_context& context, prng chance);

}  // namespace atomix::sim
