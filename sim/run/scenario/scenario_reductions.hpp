// SPDX-License-Identifier: Apache-2.0
/// \file The steps by which shrinkers make a scenario smaller. Each function returns changed
/// copies.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/world/engine/time.hpp"

#include "raft/base/prng.hpp"

#include <cstddef>
#include <vector>

namespace atomix::sim {

/// Ends the scenario at `end`, and drops what would begin later.
[[nodiscard]] scenario ending_at(scenario s, sim_time end);
/// Cuts out the time from `begin` to `end`, and moves later events forward. Faults that overlap the
/// cut keep their parts outside it.
/// Requires: begin < end <= s.time.
[[nodiscard]] scenario without_time(scenario s, sim_time begin, sim_time end);
/// Keeps the first of every `count` calls.
[[nodiscard]] scenario with_one_call_of(scenario s, std::size_t count);
/// Returns scenarios with a single call, placed just before a fault. This removes calls and faults
/// that only served to delay that call until the fault hit it. It tries a few calls with a few
/// faults. If only one call is left, it also tries that fault alone, with its own duration and with
/// one that is long enough for a process to give up.
[[nodiscard]] std::vector<scenario> with_one_call_before_a_fault(const scenario& s);
/// Moves all faults and calls earlier by `by`. Requires: none begins before `by`.
[[nodiscard]] scenario begun_earlier(scenario s, sim_duration by);
/// Returns the time of the first fault or call; 0 if there is none.
[[nodiscard]] sim_time first_start(const scenario& s);
/// Removes `client`, and renumbers the later ones. Requires: it is not the only client.
[[nodiscard]] scenario without_client(scenario s, std::size_t client);
/// Requires: there are at least two replicas.
[[nodiscard]] scenario without_last_replica(scenario s);
/// Returns scenarios that each spare one more of the users' nodes that crash together.
[[nodiscard]] std::vector<scenario> with_fewer_victims(const scenario& s);
/// Gives all frames the same delay, and makes the clocks agree.
[[nodiscard]] scenario calmed(scenario s);
/// See `system_settings::more_usual`.
[[nodiscard]] std::vector<scenario> more_usual(const scenario& s);

/// Removes the items from `begin` to `end` of the list that `list_of` selects.
template <class List>
[[nodiscard]] scenario without_items(scenario s, List list_of, std::size_t begin, std::size_t end) {
  auto& list = list_of(s);
  list.erase(
      list.begin() + static_cast<std::ptrdiff_t>(begin),
      list.begin() + static_cast<std::ptrdiff_t>(end));
  return s;
}

/// Returns a random section of 1 to 8 seconds, with other noise. In half of the cases it has one
/// client and 3 replicas, of which all or all but one must answer in the end.
[[nodiscard]] scenario part_of(const scenario& s, prng& rng);
/// Whether `s` is small enough to read at a glance: at most 3 replicas, 4 faults and 6 calls.
[[nodiscard]] bool has_few(const scenario& s);

/// Returns all scenarios that are one step smaller than `s`, the most promising first.
[[nodiscard]] std::vector<scenario> smaller_ones(const scenario& s);

}  // namespace atomix::sim
