// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/added_faults.hpp"

#include "sim/world/plans/run_hosts.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

bool is_added(prng& rng, fault_kind kind, std::uint64_t one_in, const plan_limits& limits) {
  return limits.kinds.contains(kind) && (limits.kinds.size() <= 4 || rng.chance(1, one_in));
}

// Before that, there are hardly any connections and files.
sim_time draw_later_start(prng& rng, const plan_limits& limits) {
  return rng.between(std::min(second, limits.duration / 2), limits.duration - 1);
}

void draw_firewalls(prng rng, const plan_limits& limits, std::vector<fault>& to) {
  if (!is_added(rng, fault_kind::firewall, 3, limits)) return;
  for (std::uint64_t left = rng.between(1, 3); left > 0; --left) {
    fault f = draw_fault(rng, fault_kind::firewall, draw_later_start(rng, limits), limits);
    const std::uint64_t place = rng.below(4);
    if (place == 0) f.group = bits_of(0, limits.replicas);
    if (place == 1) f.group = bits_of(limits.replicas, limits.clients);
    if (place == 2) f.aim = fault_aim::leader;
    to.push_back(f);
  }
}

void draw_read_error(prng rng, const plan_limits& limits, std::vector<fault>& to) {
  if (!is_added(rng, fault_kind::read_error, 5, limits)) return;
  fault error = draw_fault(rng, fault_kind::read_error, draw_later_start(rng, limits), limits);
  const std::uint64_t all = bits_of(0, limits.replicas);
  if (rng.chance(2, 3)) error.group = rng.chance(1, 2) ? all : all & (error.group | rng.next());
  to.push_back(error);
  const fault_kind kind = rng.chance(1, 2) ? fault_kind::killed : fault_kind::power_loss;
  if (!limits.kinds.contains(kind) || rng.chance(1, 6)) return;
  // In half of the cases, running programs have some time to meet the error first.
  const sim_duration delay = rng.chance(1, 2) ? 0 : rng.below(error.duration / 3 + 1);
  fault crash = draw_fault(rng, kind, error.start + delay, limits);
  crash.duration = std::min(crash.duration, rng.below(error.duration / 3 + 1) + 1);
  crash.group = error.group;
  to.push_back(crash);
}

}  // namespace

std::vector<fault> draw_added_faults(prng rng, const plan_limits& limits) {
  std::vector<fault> drawn;
  if (limits.duration == 0) return drawn;
  draw_firewalls(rng.fork(), limits, drawn);
  draw_read_error(rng.fork(), limits, drawn);
  return drawn;
}

void add_to_cluster_plan(prng rng, const plan_limits& limits, sim_time run_ends, fault_plan& plan) {
  plan_limits own = limits;
  if (!plan.end()) own.kinds.erase(fault_kind::read_error);
  const std::vector<fault> added = draw_added_faults(rng, own);
  if (added.empty()) return;
  const std::size_t first = plan.faults.size();
  plan.faults.insert(plan.faults.end(), added.begin(), added.end());
  // After this pause, the members are connected again.
  const sim_time last = plan.end().value_or(run_ends) + second;
  if (fault& f = plan.faults[first]; f.kind == fault_kind::firewall && 2 * last < run_ends) {
    f.start = last;
    f.aim = fault_aim::target;
    // A leader that keeps its majority never pauses its requests, so mostly one member is hit.
    f.group = f.detail % 4 == 0 ? bits_of(0, limits.replicas) : bit_of(f.target % limits.replicas);
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

}  // namespace atomix::sim
