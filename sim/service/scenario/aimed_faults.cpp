// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/aimed_faults.hpp"

#include "sim/service/scenario/focus.hpp"

#include <algorithm>
#include <span>
#include <vector>

namespace atomix::sim {
namespace {

std::vector<fault_kind> kinds_of_strikes(const plan_limits& limits, const fault_plan& plan) {
  using enum fault_kind;
  std::vector<fault_kind> kinds = common_strikes();
  kinds.insert(kinds.end(), {killed, power_loss, client_reset, client_cut, client_paused});
  // Only this crash falls between two file calls of one write.
  kinds.insert(kinds.end(), 8, struck);
  // These are rare otherwise, so a run that has one gets more of them.
  for (const fault_kind kind : {damaged_file, lost_file, transferred_leader})
    if (plan.has(kind)) kinds.insert(kinds.end(), 4, kind);
  std::erase_if(kinds, [&limits](fault_kind kind) { return !limits.kinds.contains(kind); });
  return kinds;
}

fault draw_aimed_fault(
    prng& rng, const std::vector<fault_kind>& kinds, sim_time start, const plan_limits& limits) {
  constexpr sim_duration window = 6 * second;
  fault f = draw_fault(rng, kinds[rng.below(kinds.size())], start, limits);
  f.aim = rng.chance(3, 4) ? fault_aim::source : fault_aim::leader;
  fault_trigger trigger{.length = std::min(f.duration, rng.between(20, 1'200) * millisecond)};
  if (rng.chance(1, 2)) trigger.delay = (50 * microsecond) << rng.below(10);
  f.trigger = trigger;
  f.duration = std::min(window, limits.duration - start);
  return f;
}

}  // namespace

void add_aimed_faults(prng rng, const plan_limits& limits, fault_plan& plan) {
  // Until then, every probe is new.
  constexpr sim_time earliest = 1'500 * millisecond;
  const std::vector<fault_kind> kinds = kinds_of_strikes(limits, plan);
  if (kinds.empty() || limits.duration <= earliest || rng.chance(1, 3)) return;
  for (std::uint64_t left = rng.between(1, 3); left > 0; --left) {
    const sim_time start = rng.between(earliest, limits.duration - 1);
    fault first = draw_aimed_fault(rng, kinds, start, limits);
    fault next = draw_aimed_fault(rng, kinds, start, limits);
    if (!first.trigger || !next.trigger) continue;
    // One event, such as an election, reaches several rare probes in a row.
    first.trigger->awaits = trigger_event::rare_probe;
    first.trigger->skip = rng.below(8);
    plan.faults.push_back(first);
    if (rng.chance(1, 2)) continue;
    // The second fault overlaps the first, or hits the recovery from it.
    next.trigger->awaits = trigger_event::strike;
    if (rng.chance(1, 2)) next.trigger->delay += first.trigger->length + 60 * millisecond;
    plan.faults.push_back(next);
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

void add_resets_during_bursts(
    prng rng, const plan_limits& limits, std::vector<planned_call>& calls, fault_plan& to) {
  constexpr std::uint64_t burst_max = 12;
  if (!limits.kinds.contains(fault_kind::client_reset)) return;
  for (std::span rest{calls}; !rest.empty();) {
    const std::span burst =
        rest.first(std::min<std::size_t>(rng.between(1, burst_max), rest.size()));
    rest = rest.subspan(burst.size());
    for (planned_call& call : burst)
      call.at = burst.front().at;
    const sim_time at = burst.front().at + ((50 * microsecond) << rng.below(8));
    if (at >= limits.duration) break;
    to.faults.push_back(
        {.kind = fault_kind::client_reset,
         .start = at,
         .duration = millisecond,
         .target = burst.back().client});
  }
  std::ranges::stable_sort(to.faults, {}, &fault::start);
}

}  // namespace atomix::sim
