// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/drills/scripted_drills.hpp"

#include "raft/base/probe.hpp"

#include <iterator>

namespace atomix::sim {

void run_scripted_drill(operator_context& context) {
  // Scenario files name them by their position: only add at the end.
  constexpr void (*drills[])(operator_context&, prng) = {
      run_handle_drill,
      run_wrong_call_drill,
      run_request_drill,
      run_backup_drill,
      run_start_drill,
      run_machine_drill,
      run_join_drill,
      run_status_drill,
      run_upgrade_drill,
      run_difference_drill,
      run_callback_drill,
      run_kinds_drill,
      run_reads_drill};
  static_assert(std::size(drills) == scripted_drills);
  cluster& c = context.cluster;
  const std::uint64_t number = c.options().scripted_drill;
  if (number == 0 || context.world.halted()) return;
  for (std::size_t i = 0; i < c.replicas(); ++i)
    c.machine_of(i).pause();
  for (std::size_t i = 0; i < c.clients(); ++i)
    c.all_clients().machine_of(i).pause();
  // Probes say what the faults have reached.
  const uncounted scripted;
  drills[number - 1](context, context.world.chance_for("scripted drill"));
}

}  // namespace atomix::sim
