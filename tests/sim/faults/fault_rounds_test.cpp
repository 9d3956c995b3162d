// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_rounds.hpp"

#include "sim/world/plans/fault_sizes.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <set>
#include <vector>

namespace atomix::sim::fault_rounds_test {
namespace {

constexpr std::uint64_t seeds = 600;

std::vector<user_node> guests(std::size_t members) {
  std::vector<user_node> all(members, {.name = "db", .role = "db", .is_guest = true});
  all.push_back({.name = "client", .role = "client", .has_faults = false, .is_guest = true});
  return all;
}

std::vector<fault_plan> drawn_rounds(
    const std::vector<user_node>& nodes,
    sim_duration time,
    const std::set<fault_kind>& kinds,
    bool needs_gap = false) {
  const fault_pools pools{{0, 0, nodes}, false};
  std::vector<fault_plan> all;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    const auto plan = draw_rounds(prng{seed}, pools, {time, 0, 0, kinds}, needs_gap);
    if (plan) all.push_back(*plan);
  }
  return all;
}

const std::set<fault_kind> usual{fault_kind::isolated, fault_kind::paused, fault_kind::killed};

TEST(fault_rounds, need_a_cluster_and_a_fitting_kind) {
  EXPECT_GT(drawn_rounds(guests(3), 10 * second, usual).size(), seeds * 99 / 100);
  EXPECT_TRUE(drawn_rounds(guests(1), 10 * second, usual).empty());
  EXPECT_TRUE(drawn_rounds(guests(3), 10 * second, {fault_kind::lossy}).empty());
}

TEST(fault_rounds, keep_to_the_members_the_kinds_and_the_time) {
  for (const sim_duration time : {100 * millisecond, second, 10 * second, 300 * second}) {
    const auto is_within = [time](const fault& f) {
      const bool hits_members = f.group != 0 && f.group < 8 && std::popcount(f.group) <= 2;
      return hits_members && usual.contains(f.kind) && f.start + f.duration <= time;
    };
    for (const fault_plan& plan : drawn_rounds(guests(3), time, usual)) {
      EXPECT_TRUE(std::ranges::is_sorted(plan.faults, {}, &fault::start));
      EXPECT_TRUE(std::ranges::all_of(plan.faults, is_within));
    }
  }
}

TEST(fault_rounds, most_runs_hit_each_member) {
  const std::vector<fault_plan> all = drawn_rounds(guests(3), 10 * second, usual);
  const auto hits_each = [](const fault_plan& plan) {
    std::uint64_t hit = 0;
    for (const fault& f : plan.faults)
      hit |= f.group;
    return hit == 7;
  };
  EXPECT_GT(std::ranges::count_if(all, hits_each), std::ssize(all) * 4 / 5);
}

// A gap among them would leave a system with slow elections only two rounds with commits.
TEST(fault_rounds, a_third_of_the_runs_have_three_long_rounds_without_a_gap) {
  const auto is_long = [](const fault_plan& plan) {
    std::uint64_t hit = 0;
    sim_time end = plan.faults.front().start;
    for (const fault& f : plan.faults) {
      if (f.start != end || f.duration < 2'900 * millisecond) return false;
      hit ^= f.group;
      end += f.duration;
    }
    return plan.faults.size() == 3 && hit == 7;
  };
  const auto count =
      std::ranges::count_if(drawn_rounds(guests(3), 10 * second, usual, true), is_long);
  EXPECT_GT(count, std::int64_t{seeds} / 4);
  EXPECT_LT(count, std::int64_t{seeds} / 2);
}

TEST(fault_rounds, lengths_grow_with_the_run) {
  sim_duration longest = 0;
  for (const fault_plan& plan : drawn_rounds(guests(3), 300 * second, usual))
    longest = std::max(longest, plan.faults.front().duration);
  EXPECT_GT(longest, 60 * second);
}

TEST(long_faults, come_in_a_third_of_the_long_runs) {
  const auto lengthened = [](sim_duration time, fault_kind kind) {
    int count = 0;
    for (std::uint64_t seed = 0; seed < seeds; ++seed) {
      fault_plan plan{{{kind, second, second}}};
      lengthen_a_fault(prng{seed}, time, time / 3, plan);
      EXPECT_LE(plan.faults.front().duration, time / 3);
      count += plan.faults.front().duration == second ? 0 : 1;
    }
    return count;
  };
  EXPECT_NEAR(lengthened(300 * second, fault_kind::halves), 200, 40);
  EXPECT_EQ(lengthened(10 * second, fault_kind::halves), 0);
  EXPECT_EQ(lengthened(300 * second, fault_kind::failed_sync), 0);
}

TEST(long_faults, are_not_ended_by_a_short_pause) {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    fault_plan plan;
    for (sim_time start = second; start < 60 * second; start += 2 * second) {
      plan.faults.push_back(
          {.kind = fault_kind::paused, .start = start, .duration = second, .group = 1});
    }
    lengthen_a_fault(prng{seed}, 60 * second, 20 * second, plan);
    for (std::size_t i = 1; i < plan.faults.size(); ++i)
      EXPECT_LE(plan.faults[i - 1].start + plan.faults[i - 1].duration, plan.faults[i].start);
  }
}

}  // namespace
}  // namespace atomix::sim::fault_rounds_test
