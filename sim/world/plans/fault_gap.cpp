// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_gap.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

// Enough for an election, and for clients to find the leader.
constexpr sim_duration gap = 3'500 * millisecond;

/// Single acts of the operator mostly happen after the faults, and this hunt strikes briefly.
bool lets_calls_pass(const fault& f) {
  return (needs_operator(f.kind) && f.duration <= millisecond)
         || f.kind == fault_kind::interrupted_exchange;
}

/// Returns the longest time after `from` without a fault. A fault that waits for a probe counts
/// from its start.
sim_duration longest_gap(const fault_plan& plan, sim_time from, sim_time end) {
  sim_duration longest = 0;
  for (const fault& f : plan.faults) {
    if (lets_calls_pass(f)) continue;
    if (f.start > from) longest = std::max(longest, f.start - from);
    const sim_duration lasts = f.trigger ? std::min(f.trigger->length, f.duration) : f.duration;
    from = std::max(from, f.start + lasts);
  }
  return std::max(longest, end - std::min(end, from));
}

}  // namespace

void leave_gap(prng chance, sim_duration time, fault_plan& plan) {
  if (time < 3 * gap || longest_gap(plan, time / 10, time / 10 * 9) >= gap / 3) return;
  const sim_time begin = chance.between(time / 5, time / 10 * 9 - gap);
  std::erase_if(plan.faults, [begin](const fault& f) {
    return !lets_calls_pass(f) && f.start >= begin && f.start < begin + gap;
  });
  for (fault& f : plan.faults)
    if (!lets_calls_pass(f) && f.start < begin) f.duration = std::min(f.duration, begin - f.start);
}

}  // namespace atomix::sim
