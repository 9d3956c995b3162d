// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/guest_scenario.hpp"

#include "sim/world/engine/random_delay.hpp"
#include "sim/world/engine/world.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace atomix::sim {

scenario with_calls_of_guests(scenario drawn) {
  for (std::size_t node = 0; node < drawn.nodes.size(); ++node) {
    const std::uint64_t rate = drawn.nodes[node].calls_a_second;
    if (rate == 0) continue;
    prng chance = world{drawn.seed}.chance_for("calls of " + drawn.nodes[node].name);
    const std::uint64_t burst = std::uint64_t{1} << chance.below(3);
    for (sim_time at = 0;
         (at += chance.chance(1, burst) ? 1 + draw_exponential(chance, burst * second / rate) : 0)
         < drawn.time;)
      drawn.calls.push_back({at, node, planned_call::of_node, chance.next()});
    std::ranges::stable_sort(drawn.calls, {}, &planned_call::at);
  }
  return drawn;
}

// A first start makes from a few to thousands of file calls, so the scale is logarithmic.
scenario with_crash_in_first_start(
    scenario drawn, const std::set<fault_kind>& kinds, bool hits_all) {
  using enum fault_kind;
  std::vector<fault_kind> crashes{killed, power_loss, struck};
  std::erase_if(crashes, [&kinds](fault_kind kind) { return !kinds.contains(kind); });
  std::vector<host_id> victims;
  for (std::size_t node = 0; node < drawn.nodes.size(); ++node) {
    const user_node& each = drawn.nodes[node];
    if (each.has_faults && (hits_all ? each.is_guest : each.is_strict))
      victims.push_back(drawn.hosts().first_node() + node);
  }
  prng chance = world{drawn.seed}.chance_for("first start");
  if (crashes.empty() || victims.empty() || !chance.chance(1, 4)) return drawn;
  fault crash{.kind = crashes[chance.below(crashes.size())]};
  crash.duration = chance.between(50, 500) * millisecond;
  crash.aim = fault_aim::hosts;
  crash.group = bit_of(victims[chance.below(victims.size())]);
  const std::uint64_t most_work = std::uint64_t{32} << chance.below(7);
  crash.file_work = chance.between(1, most_work);
  crash.in_first_start = true;
  drawn.faults.faults.insert(drawn.faults.faults.begin(), crash);
  return drawn;
}

scenario delayed(scenario planned, sim_duration by) {
  planned.time += by;
  for (fault& f : planned.faults.faults)
    f.start += by;
  for (placed_fault& f : planned.placed)
    f.start += by;
  for (planned_call& call : planned.calls)
    call.at += by;
  return planned;
}

}  // namespace atomix::sim
