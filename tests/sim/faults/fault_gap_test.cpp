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

TEST(fault_gap, is_made_where_faults_fill_the_run) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    fault_plan plan = cuts_each_second(5 * second, run_time);
    leave_gap(prng{seed}, run_time, plan);
    sim_time covered = 0;
    sim_duration longest = 0;
    for (const fault& f : plan.faults) {
      longest = std::max(longest, f.start - std::min(f.start, covered));
      covered = std::max(covered, f.start + f.duration);
    }
    EXPECT_GE(longest, 3 * second);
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
