// SPDX-License-Identifier: Apache-2.0
// Runs whose scenario is drawn from their options.
#include "sim/run/run.hpp"
#include "sim/run/scenario/guest_scenario.hpp"
#include "sim/world/plans/fault_sizes.hpp"

#include <utility>

namespace atomix::sim {

scenario scenario_of(const run_options& options) {
  scenario drawn = with_calls_of_guests(options.about->draw(options));
  if (options.plan) return drawn;
  drawn = with_crash_in_first_start(
      with_commands_of_roles(std::move(drawn)), options.faults, options.crashes_first_starts);
  shorten_faults(options.longest_fault, drawn.faults);
  if (options.clock_skew != 0)
    limit_clock_jumps(world{drawn.seed}.rng_for("clock skew"), options.clock_skew, drawn.faults);
  return drawn;
}

run_report run(const run_options& options) {
  return run(scenario_of(options), options);
}

}  // namespace atomix::sim
