// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/drawn_calls.hpp"

#include "sim/service/workload/catalog.hpp"
#include "sim/service/workload/library_programs.hpp"
#include "sim/world/engine/random_delay.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <set>
#include <string>
#include <tuple>

namespace atomix::sim {
namespace {

constexpr sim_duration pause_between_calls = 250 * millisecond;

/// Draws the programs of a run. Each run omits some types of resource, and one in eight keeps only
/// one.
std::vector<std::size_t> draw_programs(prng rng, prng alone, std::size_t count) {
  std::vector<std::size_t> drawn;
  if (alone.chance(1, 8)) return {alone.below(count)};
  for (std::size_t i = 0; i < count; ++i) {
    // Pick about five programs. A run with more finds no more bugs, and takes longer.
    if (rng.chance(5, std::max<std::uint64_t>(count, 8))) drawn.push_back(i);
  }
  if (drawn.empty()) drawn.push_back(rng.below(count));
  return drawn;
}

/// Adds all calls until `end` for the client and program that `call` names.
void add_calls(
    std::vector<planned_call>& calls,
    planned_call call,
    prng rng,
    sim_duration pause,
    sim_time end) {
  for (;;) {
    call.at += pause / 4 + draw_exponential(rng, pause * 3 / 4);
    if (call.at >= end) return;
    call.word = rng.next();
    calls.push_back(call);
  }
}

bool is_library_program(std::size_t position) {
  return std::ranges::contains(
      library_programs(), catalog().programs[position], &library_entry::name);
}

/// Each of the library's programs takes the place of another one, so that runs do not get longer.
void add_programs(
    prng rng,
    const scenario_limits& limits,
    const scenario& drawn,
    std::vector<std::size_t>& programs) {
  const catalog_programs& ours = catalog();
  std::vector<std::size_t> added;
  for (std::size_t i = limits.programs; i < limits.programs + ours.added; ++i) {
    const std::string& name = ours.programs[i];
    // Only tasks read the time of day. An element goes back only to a queue of the newest version.
    const bool is_needed = name == limits.sure_program
                           || (name == "schedules" && drawn.faults.has(fault_kind::wrong_clock));
    const bool is_drawn = rng.chance(1, is_library_program(i) ? 4 : 3);
    if ((!is_drawn && !is_needed) || (name == "giving-up" && cluster_of(drawn).has_upgrade()))
      continue;
    added.push_back(i);
    if (is_library_program(i) && programs.size() > 3) {
      programs.erase(
          programs.begin() + static_cast<std::ptrdiff_t>(rng.below(programs.size() - 1)));
    }
  }
  programs.insert(programs.end(), added.begin(), added.end());
}

}  // namespace

std::vector<planned_call> draw_calls(
    const world& w, const scenario_limits& limits, const scenario& drawn, bool is_catalog) {
  std::vector<planned_call> calls;
  auto programs = draw_programs(w.rng_for("programs"), w.rng_for("alone"), limits.programs);
  sim_duration pause = pause_between_calls;
  // The last program has most of the calls of every type, and all listeners and caches.
  const std::size_t various = limits.programs - 1;
  if (limits.focus == run_focus::sessions && programs.back() != various)
    programs.push_back(various);
  if (limits.focus == run_focus::one_type) {
    prng which = w.rng_for("one type");
    programs = {which.chance(1, 2) ? various : which.below(limits.programs)};
    pause /= 5;  // as many calls as five programs make
  }
  if (is_catalog) add_programs(w.rng_for("added programs"), limits, drawn, programs);
  for (std::size_t client = 0; client < limits.clients; ++client) {
    for (const std::size_t program : programs) {
      const prng rng = w.rng_for(absl::StrCat("calls ", client, " ", program));
      // Its calls are spread over all types, and some kinds of them would hardly be made.
      const bool is_spread = is_catalog && program == various && pause == pause_between_calls;
      const sim_duration own =
          is_catalog && is_library_program(program) ? pause_between_calls : pause;
      add_calls(calls, {0, client, program, 0}, rng, is_spread ? pause / 3 : own, limits.time);
    }
  }
  std::sort(calls.begin(), calls.end(), [](const auto& a, const auto& b) {
    return std::tie(a.at, a.client, a.program) < std::tie(b.at, b.client, b.program);
  });
  return calls;
}

bool leave_first_types(std::vector<planned_call>& calls) {
  const std::set<std::string> first{"value", "counter", "map", "lock", "election"};
  const std::vector<std::string>& names = catalog().programs;
  const auto is_later = [&](const planned_call& c) {
    return !first.contains(names[c.program]);
  };
  if (std::all_of(calls.begin(), calls.end(), is_later)) return false;
  std::erase_if(calls, is_later);
  return true;
}

}  // namespace atomix::sim
