// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/mending.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

void draw_file_damage(prng chance, const plan_limits& limits, fault_plan& plan) {
  for (sim_time at = chance.between(500, 3'000) * millisecond; at < limits.duration;) {
    plan.faults.push_back(draw_fault(chance, fault_kind::damaged_file, at, limits));
    at += chance.between(500, 4'000) * millisecond;
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

}  // namespace

void draw_mending(prng chance, const scenario_limits& limits, kind_of_run run, scenario& drawn) {
  if (!drawn.faults.end()) return;
  const bool is_own = !run.has_users_programs && !limits.plan && !limits.steps;
  const bool is_chosen = limits.kinds.size() <= 4;
  if (limits.kinds.contains(fault_kind::damaged_file) && !run.is_quiet
      && (is_chosen || (is_own && chance.chance(1, 4))))
    draw_file_damage(chance.fork(), {limits.time, limits.nodes, limits.clients, {}}, drawn.faults);
  if (!is_own && !drawn.faults.has(fault_kind::damaged_file)) return;
  drawn.cluster.scrub_ms = std::uint64_t{400} << (2 * chance.below(3));
}

}  // namespace atomix::sim
