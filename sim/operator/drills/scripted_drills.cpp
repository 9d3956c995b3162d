// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/drills/scripted_drills.hpp"

#include "instrumentation/probe.hpp"

namespace atomix::sim {

void run_scripted_drill(operator_context& context) {
  cluster& c = context.cluster;
  const std::uint64_t number = c.options().scripted_drill;
  if ((number != drill_of_kinds && number != drill_of_reads) || context.world.halted()) return;
  for (std::size_t i = 0; i < c.replicas(); ++i)
    c.computer_of(i).pause();
  for (std::size_t i = 0; i < c.clients(); ++i)
    c.all_clients().computer_of(i).pause();
  // Probes measure what faults reach, so a scripted drill must not count.
  const uncounted scripted;
  const prng chance = context.world.chance_for("scripted drill");
  number == drill_of_kinds ? run_kinds_drill(context, chance) : run_reads_drill(context, chance);
}

}  // namespace atomix::sim
