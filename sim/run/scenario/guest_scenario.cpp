// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/guest_scenario.hpp"

#include "sim/world/engine/random_delay.hpp"
#include "sim/world/engine/world.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace atomix::sim {
namespace {

// Each action has a rate of its own in each run, and some runs do without it.
void add_action(scenario& to, const std::string& name, const std::vector<host_id>& role, prng rng) {
  if (rng.chance(1, 8)) return;
  const sim_duration mean = (250 * millisecond) << rng.below(5);
  for (sim_time at = 0; (at += 1 + draw_exponential(rng, mean)) + millisecond < to.time;) {
    fault& f = to.faults.faults.emplace_back(fault{fault_kind::role_action, at, millisecond});
    f.aim = fault_aim::hosts;
    f.group = bit_of(role[rng.below(role.size())]);
    f.action = name;
  }
}

// Old and new nodes run side by side for a part of the run.
void add_rolling_upgrade(scenario& to, const std::vector<host_id>& role, prng rng) {
  if (rng.chance(1, 8)) return;
  const sim_time begin = rng.below(to.time / 2 + 1);
  const sim_duration longest_gap = (to.time - begin) / role.size();
  const sim_duration gap = rng.between(longest_gap / 2, longest_gap);
  const std::size_t first = rng.below(role.size());
  for (std::size_t i = 0; i < role.size(); ++i) {
    const sim_duration downtime = std::min(gap / 2, rng.between(50, 500) * millisecond);
    fault& f = to.faults.faults.emplace_back(fault{fault_kind::upgrade, begin + i * gap, downtime});
    f.aim = fault_aim::hosts;
    f.group = bit_of(role[(first + i) % role.size()]);
  }
}

}  // namespace

scenario with_commands_of_roles(scenario drawn) {
  std::map<std::string, std::vector<host_id>> roles;
  for (std::size_t node = 0; node < drawn.nodes.size(); ++node)
    roles[drawn.nodes[node].role].push_back(drawn.hosts().first_node() + node);
  const std::size_t others = drawn.faults.faults.size();
  for (const auto& [role, hosts] : roles) {
    const user_node& first = drawn.nodes[hosts.front() - drawn.hosts().first_node()];
    prng rng = world{drawn.seed}.rng_for("commands of " + role);
    if (first.has_upgrade) add_rolling_upgrade(drawn, hosts, rng.fork());
    for (const std::string& name : first.actions)
      add_action(drawn, name, hosts, rng.fork());
  }
  if (drawn.faults.faults.size() != others)
    std::ranges::stable_sort(drawn.faults.faults, {}, &fault::start);
  return drawn;
}

scenario with_calls_of_guests(scenario drawn) {
  for (std::size_t node = 0; node < drawn.nodes.size(); ++node) {
    const std::uint64_t rate = drawn.nodes[node].calls_a_second;
    if (rate == 0) continue;
    prng rng = world{drawn.seed}.rng_for("calls of " + drawn.nodes[node].name);
    const std::uint64_t burst = std::uint64_t{1} << rng.below(3);
    for (sim_time at = 0;
         (at += rng.chance(1, burst) ? 1 + draw_exponential(rng, burst * second / rate) : 0)
         < drawn.time;)
      drawn.calls.push_back({at, node, planned_call::of_node, rng.next()});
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
  prng rng = world{drawn.seed}.rng_for("first start");
  if (crashes.empty() || victims.empty() || !rng.chance(1, 4)) return drawn;
  fault crash{.kind = crashes[rng.below(crashes.size())]};
  crash.duration = rng.between(50, 500) * millisecond;
  crash.aim = fault_aim::hosts;
  crash.group = bit_of(victims[rng.below(victims.size())]);
  const std::uint64_t most_work = std::uint64_t{32} << rng.below(7);
  crash.file_work = rng.between(1, most_work);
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
