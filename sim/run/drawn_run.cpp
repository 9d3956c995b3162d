// SPDX-License-Identifier: Apache-2.0
// Runs whose scenario is drawn from their options.
#include "sim/run/run.hpp"
#include "sim/run/scenario/guest_scenario.hpp"

#include <utility>

namespace atomix::sim {

scenario scenario_of(const run_options& options) {
  scenario_limits limits{
      options.seed,
      options.time,
      options.nodes,
      options.clients,
      options.faults,
      options.disks_lie};
  limits.focus = options.focus;
  limits.plan = options.plan;
  limits.steps = options.steps;
  limits.disks = options.disks;
  if (const system_description* const about = options.about.get()) {
    limits.programs = about->programs.size();
    limits.has_versions = about->has_versions;
    limits.has_upgrade = about->has_upgrade;
    limits.has_processes = about->has_processes;
    limits.embeds_replicas = about->embeds_replicas;
    limits.has_cluster = about->has_cluster;
    limits.has_calls = about->has_calls;
    limits.user_nodes = about->nodes;
  }
  scenario drawn = with_calls_of_guests(draw_scenario(limits));
  if (options.plan) return drawn;
  return with_crash_in_first_start(
      with_commands_of_roles(std::move(drawn)), options.faults, options.crashes_first_starts);
}

run_report run(const run_options& options) {
  return run(scenario_of(options), options);
}

}  // namespace atomix::sim
