// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/epilogues.hpp"

#include "sim/service/epilogues/drills/core_drill.hpp"
#include "sim/service/epilogues/drills/storage_drill.hpp"

#include "instrumentation/probe.hpp"

namespace atomix::sim {

void run_bare_drills(
    operator_context& context, const std::function<void(const std::string&)>& trace) {
  const world& w = context.world;
  const cluster_options& options = context.cluster.options();
  if (options.storage_steps != 0 && !w.halted()) {
    const std::string problem = run_storage_drill(
        w.rng_for("storage drill"),
        options.storage_steps,
        {options.disks, options.storage_cuts != 0});
    if (!problem.empty()) context.report("storage drill", problem, "disk");
  }
  // A drill's trace is long, so the drill is traced only if it fails, by running it again.
  const prng rng = w.rng_for("core drill");
  if (options.core_rounds == 0 || w.halted() || run_core_drill(rng, options.core_rounds).empty())
    return;
  context.report("core drill", run_core_drill(rng, options.core_rounds, trace), "cores");
}

void run_side_clusters(operator_context& context) {
  cluster& c = context.cluster;
  const world& w = context.world;
  const std::uint64_t drill = c.options().scripted_drill;
  if (w.halted() || (drill == 0 && c.options().audit_rounds == 0)) return;
  for (host_id host = 0; host < c.replicas() + c.clients(); ++host)
    c.host_of(host).pause();
  const uncounted apart;  // probes measure what faults reach
  if (drill == drill_of_kinds) run_kinds_drill(context, w.rng_for("scripted drill"));
  if (drill == drill_of_reads) run_reads_drill(context, w.rng_for("scripted drill"));
  if (c.options().audit_rounds != 0 && !w.halted()) run_audit(context, w.rng_for("audit"));
}

}  // namespace atomix::sim
