// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/place_shrinking.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

using hold_list = std::span<const sim::placed_fault>;

// A placed fault that does not fire changes nothing.
failure without_idle_faults(failure failed) {
  std::vector<sim::fired_fault>& fired = failed.played.places.fired;
  std::vector<sim::fired_fault> by_position = fired;
  std::ranges::sort(by_position, {}, &sim::fired_fault::position);
  std::vector<sim::placed_fault> kept;
  for (const sim::fired_fault& each : by_position)
    kept.push_back(failed.what.placed.at(each.position));
  for (sim::fired_fault& each : fired) {
    const auto found =
        std::ranges::lower_bound(by_position, each.position, {}, &sim::fired_fault::position);
    each.position = static_cast<std::size_t>(found - by_position.begin());
  }
  if (!failed.played.died_in_step) failed.what.placed = std::move(kept);
  return failed;
}

// Replaces the placed faults by these holds, which take turns for the whole run. Some rounds
// shorten them, because a race then gets more chances.
sim::scenario with_repeated(sim::scenario what, hold_list holds, std::uint64_t round) {
  constexpr std::size_t holds_max = 400;
  constexpr sim::sim_duration shortest = 10 * sim::millisecond;
  what.placed.clear();
  for (sim::sim_time start = 0; start < what.time;) {
    sim::placed_fault next = holds[what.placed.size() % holds.size()];
    next.start = start;
    next.length = std::max(next.length >> 2 * (round % 3), std::min(next.length, shortest));
    start += std::max((holds.size() == 1 ? 2 : 1) * next.length, what.time / holds_max + 1);
    what.placed.push_back(std::move(next));
  }
  return what;
}

class place_shrinker {
 public:
  place_shrinker(failure failed, const limited_play& play)
      : best_(without_idle_faults(std::move(failed))), play_(play) {}

  failure take() && {
    if (best_.what.placed.empty()) return std::move(best_);
    sim::scenario less = best_.what;
    less.placed.clear();
    if (attempt(less)) return std::move(best_);
    less = best_.what;
    less.faults.faults.clear();
    if (!best_.what.faults.faults.empty()) attempt(less);
    for (std::uint64_t noise = 0; may_narrow(noise);)
      noise = narrow(noise) ? 0 : noise + 1;
    return std::move(best_);
  }

 private:
  // A race needs luck even at the right place, so each place gets several attempts.
  [[nodiscard]] bool may_narrow(std::uint64_t noise) const {
    constexpr std::size_t noises_min = 12;
    const std::size_t places = held_places().size();
    return !is_over_ && places > 1 && noise < noises_min + 2 * places;
  }

  bool attempt(sim::scenario candidate) {
    std::optional<run_outcome> played = is_over_ ? std::nullopt : play_(candidate);
    is_over_ = !played;
    if (!played || !played->fails_like(best_.played)) return false;
    best_ = without_idle_faults({std::move(candidate), *std::move(played)});
    return true;
  }

  // Returns one hold for each place, the last one before the failure first.
  [[nodiscard]] std::vector<sim::placed_fault> held_places() const {
    std::vector<sim::fired_fault> fired = best_.played.places.fired;
    std::ranges::reverse(fired);
    std::ranges::stable_partition(fired, [this](const sim::fired_fault& each) {
      return each.at <= best_.played.found.moment();
    });
    std::vector<sim::placed_fault> holds;
    std::set<sim::program_place> seen;
    for (const sim::fired_fault& each : fired) {
      const sim::placed_fault& f = best_.what.placed[each.position];
      if (f.effect == sim::placed_effect::hold && seen.insert(f.at).second) holds.push_back(f);
    }
    return holds;
  }

  // Tries some single places, and then both halves of all. Another seed gives other timings.
  bool narrow(std::uint64_t noise) {
    constexpr std::size_t singles = 2;
    const std::vector<sim::placed_fault> holds = held_places();
    const hold_list all{holds};
    sim::scenario base = best_.what;
    base.seed += noise;
    for (std::size_t i = noise * singles; i < (noise + 1) * singles; ++i)
      if (attempt(with_repeated(base, all.subspan(i % all.size(), 1), i / all.size()))) return true;
    const std::size_t half = all.size() / 2;
    return all.size() > singles
           && (attempt(with_repeated(base, all.first(half), noise))
               || attempt(with_repeated(base, all.subspan(half), noise)));
  }

  failure best_;
  const limited_play& play_;
  bool is_over_ = false;
};

}  // namespace

failure shrink_places(failure failed, const limited_play& play) {
  return place_shrinker{std::move(failed), play}.take();
}

}  // namespace atomix::testing
