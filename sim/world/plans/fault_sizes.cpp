// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_sizes.hpp"

#include "sim/world/plans/fault_details.hpp"

#include <algorithm>
#include <vector>

namespace atomix::sim {
namespace {

bool is_drawn_for_nodes(const fault& f) {
  return f.aim == fault_aim::hosts && !f.is_step;
}

bool is_drawn_clock_jump(const fault& f) {
  return is_drawn_for_nodes(f) && f.kind == fault_kind::clock_jump;
}

// A crash would end the pause, and so would the end of another pause. Requires: `pause` is not
// an element of the plan, but a copy.
void spare_paused_hosts(const fault& pause, fault_plan& plan) {
  std::erase_if(plan.faults, [&pause](const fault& f) {
    return f != pause && (f.group & pause.group) != 0 && !has_trait<kind_facts::partitions>(f.kind)
           && f.start < pause.start + pause.duration && pause.start < f.start + f.duration;
  });
}

}  // namespace

void lengthen_a_fault(prng rng, sim_duration time, sim_duration longest, fault_plan& plan) {
  const sim_duration longest_usual = facts_of(fault_kind::isolated).longest * millisecond;
  std::vector<fault*> candidates;
  for (fault& f : plan.faults) {
    const bool may_last = has_trait<kind_facts::partitions>(f.kind) || f.kind == fault_kind::paused;
    if (may_last && f.start + std::min(longest, time / 2) <= time) candidates.push_back(&f);
  }
  if (longest <= longest_usual || candidates.empty() || !rng.chance(1, 3)) return;
  const sim_duration length = rng.between(longest_usual, longest);
  fault& chosen = *candidates[rng.below(candidates.size())];
  chosen.duration = std::min(length, time - chosen.start);
  if (chosen.kind == fault_kind::paused) spare_paused_hosts(fault{chosen}, plan);
}

void shorten_faults(sim_duration longest, fault_plan& plan) {
  for (fault& f : plan.faults)
    if (longest != 0 && is_drawn_for_nodes(f)) f.duration = std::min(f.duration, longest);
}

void limit_clock_jumps(prng rng, sim_duration skew, fault_plan& plan) {
  for (fault& f : plan.faults)
    if (is_drawn_clock_jump(f)) f.skew = rng.between(millisecond, skew);
}

void step_times_of_day_ahead(prng rng, fault_plan& plan) {
  for (fault& f : plan.faults) {
    if (!is_drawn_clock_jump(f) || clock_step_of(f).is_back || rng.chance(1, 2)) continue;
    f.skew = clock_step_of(f).by;
    f.detail = 0;  // ahead
  }
}

}  // namespace atomix::sim
