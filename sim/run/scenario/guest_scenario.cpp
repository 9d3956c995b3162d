// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/guest_scenario.hpp"

#include "sim/world/engine/random_delay.hpp"
#include "sim/world/engine/world.hpp"

#include <algorithm>
#include <cstdint>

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

scenario delayed(scenario planned, sim_duration by) {
  planned.time += by;
  for (fault& f : planned.faults.faults)
    f.start += by;
  for (planned_call& call : planned.calls)
    call.at += by;
  return planned;
}

}  // namespace atomix::sim
