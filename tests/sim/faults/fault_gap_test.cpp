// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_gap.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace atomix::sim::fault_gap_test {
namespace {

constexpr sim_duration run_time = 20 * second;

fault_plan cuts_each_second(sim_duration length, sim_time until) {
  fault_plan plan;
  for (sim_time at = 0; at < until; at += second)
    plan.faults.push_back({.kind = fault_kind::clients_cut, .start = at, .duration = length});
  return plan;
}

sim_duration longest_pause(const fault_plan& plan) {
  sim_time covered = 0;
  sim_duration longest = 0;
  for (const fault& f : plan.faults) {
    longest = std::max(longest, f.start - std::min(f.start, covered));
    covered = std::max(covered, f.start + f.duration);
  }
  return longest;
}

TEST(fault_gap, grows_with_the_run_of_guests) {
  for (const sim_duration time : {10 * second, 20 * second, 40 * second}) {
    fault_plan plan = cuts_each_second(5 * second, time);
    leave_gap_for_guests(prng{1}, time, plan);
    EXPECT_GE(longest_pause(plan), time / 3);
  }
}

TEST(fault_gap, is_made_where_faults_fill_the_run) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    fault_plan plan = cuts_each_second(5 * second, run_time);
    leave_gap(prng{seed}, run_time, plan);
    EXPECT_GE(longest_pause(plan), 3 * second);
    EXPECT_GE(plan.faults.size(), 16U);
  }
}

TEST(fault_gap, is_not_made_where_calls_can_succeed) {
  fault_plan plan = cuts_each_second(5 * second, run_time / 2);
  const fault_plan before = plan;
  leave_gap(prng{1}, run_time, plan);
  EXPECT_TRUE(plan.faults == before.faults);
}

}  // namespace
}  // namespace atomix::sim::fault_gap_test
