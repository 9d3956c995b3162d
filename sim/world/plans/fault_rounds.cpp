// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_rounds.hpp"

#include "sim/world/plans/fault_gap.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <utility>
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

class round_drawer {
 public:
  round_drawer(
      prng rng, std::vector<fault_kind> kinds, std::uint64_t members, std::uint64_t other_hosts)
      : rng_(rng), kinds_(std::move(kinds)), members_(members), other_hosts_(other_hosts) {}

  fault_plan short_rounds(sim_duration time) {
    const sim_duration usual = draw_usual_length(rng_, time);
    const victim_odds odds{rng_.chance(1, 3) ? 3U : 20U, rng_.chance(1, 2) ? 4U : 20U};
    fault_plan plan;
    std::uint64_t victims = 0;
    for (sim_time at = rng_.between(usual / 2, usual); at < time;) {
      const sim_duration length = rng_.between(usual / 2, usual * 3 / 2);
      victims = draw_victims(rng_, odds, members_, victims);
      if (victims != 0) plan.faults.push_back(fault_of(victims, at, std::min(length, time - at)));
      at += rng_.chance(1, 4) ? rng_.between(length / 2, length) : length;
    }
    return plan;
  }

  // Three members are hit in turn, for as long as the time allows. So even a slow system commits
  // something in each round, and the third majority depends on what the first two have left.
  // Requires: three members.
  fault_plan long_rounds(sim_duration time) {
    constexpr std::uint64_t count = 3;
    const sim_time first = rng_.between(time / 10, time / 8);
    const sim_duration length = (time - first) / count;
    fault_plan plan;
    std::uint64_t spared = members_;
    for (std::uint64_t round = 0; round < count; ++round) {
      const std::uint64_t victim = draw_one_of(rng_, spared);
      spared &= ~victim;
      plan.faults.push_back(fault_of(victim, first + round * length, length));
    }
    return plan;
  }

 private:
  fault fault_of(std::uint64_t victims, sim_time start, sim_duration length) {
    fault f{kinds_[rng_.below(kinds_.size())], start, length};
    f.aim = fault_aim::hosts;
    f.group = victims;
    // Some clients stay with the victims, so that a leader there takes writes that it cannot
    // commit.
    if (f.kind == fault_kind::halves) f.group |= rng_.next() & other_hosts_;
    return f;
  }

  prng rng_;
  const std::vector<fault_kind> kinds_;
  const std::uint64_t members_;
  const std::uint64_t other_hosts_;
};

}  // namespace

std::optional<fault_plan> draw_rounds(
    prng rng, const fault_pools& pools, const plan_limits& limits, bool needs_gap) {
  const std::vector<std::uint64_t> clusters = pools.clusters_of_guests();
  std::vector<fault_kind> kinds = draw_kinds_of_rounds(rng, limits);
  if (clusters.empty() || kinds.empty()) return std::nullopt;
  const std::uint64_t members = clusters[rng.below(clusters.size())];
  round_drawer drawer{rng.fork(), std::move(kinds), members, pools.all_hosts() & ~members};
  // Long rounds need no gap: the majority has the time to serve calls in each of them.
  if (std::popcount(members) >= 3 && limits.duration > second && rng.chance(1, 3))
    return drawer.long_rounds(limits.duration);
  fault_plan plan = drawer.short_rounds(limits.duration);
  if (needs_gap) leave_gap_for_guests(rng.fork(), limits.duration, plan);
  if (plan.faults.empty()) return std::nullopt;
  return plan;
}

}  // namespace atomix::sim
