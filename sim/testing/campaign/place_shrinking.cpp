// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/place_shrinking.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

using hold_list = std::span<const sim::placed_fault>;

// Replaces the placed faults by these holds, which take turns for the whole run. Each round has
// other timings. Some races need a long hold, and others many short ones.
sim::scenario with_repeated(sim::scenario what, hold_list holds, std::uint64_t round) {
  constexpr std::size_t holds_max = 400;
  constexpr std::array<sim::sim_duration, 4> lengths_ms{0, 64, 16, 200};
  const sim::sim_duration length = lengths_ms.at(round % lengths_ms.size()) * sim::millisecond;
  what.seed += round;
  what.placed.clear();
  for (sim::sim_time start = 0; start < what.time;) {
    sim::placed_fault next = holds[what.placed.size() % holds.size()];
    next.start = start;
    if (length != 0) next.length = length;
    start += std::max((holds.size() == 1 ? 2 : 1) * next.length, what.time / holds_max + 1);
    what.placed.push_back(std::move(next));
  }
  return what;
}

class place_shrinker {
 public:
  place_shrinker(failure failed, const limited_run& run_one)
      : best_(without_idle_faults(std::move(failed))), run_one_(run_one) {}

  failure take() && {
    if (best_.what.placed.empty()) return std::move(best_);
    sim::scenario less = best_.what;
    less.placed.clear();
    if (attempt(less)) return std::move(best_);
    less = best_.what;
    less.faults.faults.clear();
    if (!best_.what.faults.faults.empty()) attempt(less);
    drop_last_faults();
    for (std::uint64_t round = 0; may_narrow(round);)
      round = narrow(round) ? 0 : round + 1;
    return std::move(best_);
  }

 private:
  static constexpr std::size_t new_places_in_round = 3;

  // A race needs luck even at the right place, so each place gets several rounds.
  [[nodiscard]] bool may_narrow(std::uint64_t round) const {
    constexpr std::size_t rounds_min = 16;
    const std::size_t places = held_places().size();
    return !is_over_ && places > 1 && round < rounds_min + places / new_places_in_round;
  }

  // Removing the faults that fire last changes nothing before them. Then the last one is needed.
  void drop_last_faults() {
    for (std::size_t count = best_.what.placed.size() / 2; count > 0 && !is_over_;) {
      const std::vector<sim::fired_fault>& fired = best_.outcome.places.fired;
      sim::scenario less = best_.what;
      std::set<std::size_t> kept;
      for (std::size_t i = 0; i + count < fired.size(); ++i)
        kept.insert(fired[i].position);
      less.placed.clear();
      for (const std::size_t position : kept)
        less.placed.push_back(best_.what.placed[position]);
      if (kept.empty() || !attempt(std::move(less))) count /= 2;
    }
  }

  bool attempt(sim::scenario candidate) {
    std::optional<run_outcome> outcome = is_over_ ? std::nullopt : run_one_(candidate);
    is_over_ = !outcome;
    if (!outcome || !outcome->fails_like(best_.outcome)) return false;
    best_ = without_idle_faults({std::move(candidate), *std::move(outcome)});
    return true;
  }

  // Returns one hold for each place, the last one before the failure first.
  [[nodiscard]] std::vector<sim::placed_fault> held_places() const {
    std::vector<sim::fired_fault> fired = best_.outcome.places.fired;
    std::ranges::reverse(fired);
    std::ranges::stable_partition(fired, [this](const sim::fired_fault& each) {
      return each.at <= best_.outcome.found.moment();
    });
    std::vector<sim::placed_fault> holds;
    std::set<sim::program_place> seen;
    for (const sim::fired_fault& each : fired) {
      const sim::placed_fault& f = best_.what.placed[each.position];
      if (f.effect == sim::placed_effect::hold && seen.insert(f.at).second) holds.push_back(f);
    }
    return holds;
  }

  // Tries the last places alone, more of them in each round, and then both halves of all.
  bool narrow(std::uint64_t round) {
    const std::vector<sim::placed_fault> holds = held_places();
    const hold_list all{holds};
    const auto fails_with = [&](hold_list some) {
      return attempt(with_repeated(best_.what, some, round));
    };
    for (std::size_t i = 0; i < std::min(all.size(), (round + 1) * new_places_in_round); ++i)
      if (fails_with(all.subspan(i, 1))) return true;
    const std::size_t half = all.size() / 2;
    return half > 1 && (fails_with(all.first(half)) || fails_with(all.subspan(half)));
  }

  failure best_;
  const limited_run& run_one_;
  bool is_over_ = false;
};

}  // namespace

failure without_idle_faults(failure failed) {
  std::vector<sim::fired_fault>& fired = failed.outcome.places.fired;
  std::vector<sim::fired_fault> by_position = fired;
  std::ranges::sort(by_position, {}, &sim::fired_fault::position);
  std::vector<sim::placed_fault> kept;
  kept.reserve(by_position.size());
  for (const sim::fired_fault& each : by_position)
    kept.push_back(failed.what.placed.at(each.position));
  for (sim::fired_fault& each : fired) {
    const auto found =
        std::ranges::lower_bound(by_position, each.position, {}, &sim::fired_fault::position);
    each.position = static_cast<std::size_t>(found - by_position.begin());
  }
  if (!failed.outcome.died_in_step) failed.what.placed = std::move(kept);
  return failed;
}

failure shrink_places(failure failed, const limited_run& run_one) {
  return place_shrinker{std::move(failed), run_one}.take();
}

}  // namespace atomix::testing
