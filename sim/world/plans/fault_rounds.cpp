// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_rounds.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

namespace atomix::sim {
namespace {

// A restart costs much real time, so half of the runs have no crashes.
std::vector<fault_kind> draw_kinds_of_rounds(prng& rng, const plan_limits& limits) {
  using enum fault_kind;
  std::vector<fault_kind> kinds{isolated, halves, paused, killed, power_loss};
  std::erase_if(kinds, [&limits](fault_kind kind) { return !limits.kinds.contains(kind); });
  std::vector<fault_kind> cheap = kinds;
  std::erase_if(cheap, [](fault_kind kind) { return kind == killed || kind == power_loss; });
  return !cheap.empty() && rng.chance(1, 2) ? cheap : kinds;
}

// Elections take from some milliseconds to a minute, so the scale is logarithmic.
sim_duration draw_usual_length(prng& rng, sim_duration time) {
  constexpr sim_duration shortest = 500 * millisecond;
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(time / 8 / shortest));
  const sim_duration least = shortest << rng.below(std::max<std::uint64_t>(doublings, 1));
  return rng.between(least, 2 * least);
}

// Each bug needs another mix, so each run has its own.
struct victim_odds {
  std::uint64_t of_none;  // one round in so many
  std::uint64_t of_two;
};

std::uint64_t draw_victims(
    prng& rng, const victim_odds& odds, std::uint64_t members, std::uint64_t last_victims) {
  if (rng.chance(1, odds.of_none)) return 0;
  const std::uint64_t others = members & ~last_victims;
  const std::uint64_t first = draw_one_of(rng, others == 0 ? members : others);
  return rng.chance(1, odds.of_two) ? first | draw_one_of(rng, members & ~first) : first;
}

}  // namespace

std::optional<fault_plan> draw_rounds(
    prng rng, const fault_pools& pools, const plan_limits& limits) {
  const std::vector<std::uint64_t> clusters = pools.clusters_of_guests();
  const std::vector<fault_kind> kinds = draw_kinds_of_rounds(rng, limits);
  if (clusters.empty() || kinds.empty()) return std::nullopt;
  const std::uint64_t members = clusters[rng.below(clusters.size())];
  const sim_duration usual = draw_usual_length(rng, limits.duration);
  const victim_odds odds{rng.chance(1, 3) ? 3U : 20U, rng.chance(1, 2) ? 4U : 20U};
  fault_plan plan;
  std::uint64_t victims = 0;
  for (sim_time at = rng.between(usual / 2, usual); at < limits.duration;) {
    const sim_duration length = rng.between(usual / 2, usual * 3 / 2);
    victims = draw_victims(rng, odds, members, victims);
    fault f{kinds[rng.below(kinds.size())], at, std::min(length, limits.duration - at)};
    f.aim = fault_aim::hosts;
    f.group = victims;
    // Some clients stay with the victims, so that a leader there takes writes that it cannot
    // commit.
    if (f.kind == fault_kind::halves) f.group |= rng.next() & pools.all_hosts() & ~members;
    if (victims != 0) plan.faults.push_back(f);
    at += rng.chance(1, 4) ? rng.between(length / 2, length) : length;
  }
  if (plan.faults.empty()) return std::nullopt;
  return plan;
}

}  // namespace atomix::sim
