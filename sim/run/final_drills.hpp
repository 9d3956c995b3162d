// SPDX-License-Identifier: Apache-2.0
/// \file The drills at the end of a run. They share only the seed with the run: one tests the log
/// alone on a disk, the other Raft cores alone.
#pragma once

#include "sim/cluster/core_drill.hpp"
#include "sim/disk/storage_drill.hpp"
#include "sim/run/run.hpp"

#include <string>
#include <utility>

namespace atomix::sim {

inline void run_final_drills(
    findings& found, const cluster_options& cluster, const run_options& options) {
  const world& w = found.where();
  if (cluster.storage_steps != 0 && !w.halted()) {
    std::string problem = run_storage_drill(w.chance_for("storage drill"), cluster.storage_steps);
    if (!problem.empty()) found.add("storage drill", std::move(problem), "disk");
  }
  if (cluster.core_rounds == 0 || w.halted()) return;
  // A drill's trace is long, so the drill is traced only if it fails, by playing it again.
  const prng chance = w.chance_for("core drill");
  if (run_core_drill(chance, cluster.core_rounds).empty()) return;
  found.add("core drill", run_core_drill(chance, cluster.core_rounds, options.trace), "cores");
}

}  // namespace atomix::sim
