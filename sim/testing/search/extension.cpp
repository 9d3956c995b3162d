// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/extension.hpp"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

// Returns what is left of the faults from `begin` on. One that would be under way starts there.
sim::fault_plan faults_from(sim::sim_time begin, sim::fault_plan plan) {
  std::erase_if(plan.faults, [begin](const sim::fault& f) {
    return f.in_first_start || f.start + f.duration <= begin;
  });
  for (sim::fault& f : plan.faults) {
    if (f.start >= begin) continue;
    f.duration -= begin - f.start;
    f.start = begin;
  }
  return plan;
}

// Holds fill a run evenly. The few other placed faults are all moved into the rest of it.
std::vector<sim::placed_fault> placed_from(sim::sim_time begin, const sim::scenario& other) {
  const double share = static_cast<double>(other.time - begin) / static_cast<double>(other.time);
  std::vector<sim::placed_fault> all;
  for (sim::placed_fault f : other.placed) {
    if (f.effect != sim::placed_effect::hold)
      f.start = begin + static_cast<sim::sim_time>(static_cast<double>(f.start) * share);
    if (f.start >= begin) all.push_back(std::move(f));
  }
  std::ranges::stable_sort(all, {}, &sim::placed_fault::start);
  return all;
}

bool is_damage(const sim::fault& f) {
  return sim::damages_disk(f.kind);
}

}  // namespace

sim::scenario beginning_of(
    sim::scenario what, const sim::place_notes& notes, sim::sim_duration length) {
  std::erase_if(what.faults.faults, [length](const sim::fault& f) { return f.start > length; });
  std::set<std::size_t> fired;
  for (const sim::fired_fault& each : notes.fired)
    if (each.at <= notes.ready.at + length) fired.insert(each.position);
  const std::vector<sim::placed_fault> all = std::exchange(what.placed, {});
  for (const std::size_t position : fired)
    what.placed.push_back(all.at(position));
  return what;
}

sim::scenario extended(const run_beginning& beginning, const sim::scenario& other) {
  sim::scenario whole = beginning.what;
  if (beginning.length == 0) {
    whole.faults = other.faults;
    whole.placed = other.placed;
    whole.calls = other.calls;
    std::erase_if(whole.faults.faults, [](const sim::fault& f) { return f.in_first_start; });
    return whole;
  }
  const sim::sim_time begin = beginning.length + 1;
  sim::fault_plan further = faults_from(begin, other.faults);
  // Each of the two plans damages only a minority of the disks. Together they might damage more.
  if (std::ranges::any_of(whole.faults.faults, is_damage)) std::erase_if(further.faults, is_damage);
  whole.faults.faults.append_range(further.faults);
  whole.placed.append_range(placed_from(begin, other));
  return whole;
}

}  // namespace atomix::testing
