// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/file_damage.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

namespace atomix::sim {
namespace {

void add_damage(
    prng rng, const std::vector<fault_kind>& kinds, const plan_limits& limits, fault_plan& plan) {
  for (sim_time at = rng.between(500, 3'000) * millisecond; at < limits.duration;) {
    const fault_kind kind = kinds.size() == 1 ? kinds.front() : kinds[rng.below(kinds.size())];
    plan.faults.push_back(draw_fault(rng, kind, at, limits));
    at += rng.between(500, 4'000) * millisecond;
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

}  // namespace

void draw_file_damage(prng rng, const scenario_limits& limits, kind_of_run run, scenario& drawn) {
  const bool is_own = !run.has_users_programs && !limits.plan && !limits.steps;
  const bool is_chosen = limits.kinds.size() <= 4;
  std::vector<fault_kind> kinds;
  std::ranges::copy_if(limits.kinds, std::back_inserter(kinds), damages_file);
  // A plan without an end loses replicas, and may leave no majority for a repair.
  const bool may_damage = !kinds.empty() && !run.is_quiet && drawn.faults.end();
  if (may_damage && (is_chosen || (is_own && rng.chance(1, 4)))) {
    add_damage(rng.fork(), kinds, {limits.time, limits.nodes, limits.clients, {}}, drawn.faults);
  }
  const std::uint64_t shortest_ms = cluster_of(drawn).focus == run_focus::repair ? 100 : 400;
  cluster_of(drawn).scrub_ms = shortest_ms << (2 * rng.below(3));
}

}  // namespace atomix::sim
