// SPDX-License-Identifier: Apache-2.0
/// \file What follows some runs, as their options say. An epilogue shares only the seed with its
/// run.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

/// Tests the log alone on a disk, and Raft cores alone. `trace` gets the lines of a core drill that
/// fails.
void run_bare_drills(
    operator_context& context, const std::function<void(const std::string&)>& trace);
/// Runs a drill and an audit on side clusters. The replicas and clients of the run are suspended
/// for good. Requires: the history of the run is judged.
void run_side_clusters(operator_context& context);

// The parts of `run_side_clusters`, each in a file of its own.
void run_kinds_drill(operator_context& context, prng rng);
void run_reads_drill(operator_context& context, prng rng);
void run_audit(operator_context& context, prng rng);

}  // namespace atomix::sim
