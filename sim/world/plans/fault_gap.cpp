// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_gap.hpp"

#include "sim/world/plans/fault_details.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

// Enough for an election, and for clients to find the leader.
constexpr sim_duration usual_gap = 3'500 * millisecond;

/// Single acts of the operator mostly happen after the faults, and this hunt strikes briefly.
bool lets_calls_pass(const fault& f) {
  return (needs_operator(f.kind) && f.duration <= millisecond)
         || f.kind == fault_kind::interrupted_exchange;
}

/// A node is soon back from a short crash, and works on with a slow link, disk or clock.
bool only_delays_calls(const fault& f) {
  using enum fault_kind;
  return (crashes_only_in_file_call(f) && f.duration <= second) || f.kind == slow_link
         || f.kind == slow_disk || f.kind == half_open || f.kind == firewall || bends_clock(f.kind);
}

/// Whether the faults that are not `harmless` leave no pause of a third of `gap`, apart from the
/// first and last tenth of `time`. A fault that waits for a probe counts from its start.
bool fills(
    const fault_plan& plan, sim_duration time, sim_duration gap, bool (*harmless)(const fault&)) {
  const sim_time end = time / 10 * 9;
  sim_time from = time / 10;
  sim_duration longest = 0;
  for (const fault& f : plan.faults) {
    if (harmless(f)) continue;
    if (f.start > from) longest = std::max(longest, f.start - from);
    const sim_duration lasts = f.trigger ? std::min(f.trigger->length, f.duration) : f.duration;
    from = std::max(from, f.start + lasts);
  }
  return std::max(longest, end - std::min(end, from)) < gap / 3;
}

void open_gap(prng rng, sim_duration time, sim_duration gap, fault_plan& plan) {
  const sim_time begin = rng.between(time / 5, time / 10 * 9 - gap);
  std::erase_if(plan.faults, [begin, gap](const fault& f) {
    return !lets_calls_pass(f) && f.start >= begin && f.start < begin + gap;
  });
  for (fault& f : plan.faults)
    if (!lets_calls_pass(f) && f.start < begin) f.duration = std::min(f.duration, begin - f.start);
}

void leave_gap_of_at_most(sim_duration longest, prng rng, sim_duration time, fault_plan& plan) {
  const sim_duration gap = std::min(longest, time / 20 * 7);
  if (time > usual_gap && fills(plan, time, gap, only_delays_calls)) open_gap(rng, time, gap, plan);
}

}  // namespace

void leave_gap(prng rng, sim_duration time, fault_plan& plan) {
  if (time >= 3 * usual_gap && fills(plan, time, usual_gap, lets_calls_pass))
    open_gap(rng, time, usual_gap, plan);
}

void leave_gap_for_users(prng rng, sim_duration time, fault_plan& plan) {
  leave_gap_of_at_most(usual_gap, rng, time, plan);
}

void leave_gap_for_guests(prng rng, sim_duration time, fault_plan& plan) {
  leave_gap_of_at_most(14 * second, rng, time, plan);
}

}  // namespace atomix::sim
