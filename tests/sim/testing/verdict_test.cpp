// SPDX-License-Identifier: Apache-2.0
#include "sim/run/verdict.hpp"

#include "sim/testing/campaign/totals.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <cstdint>

namespace atomix::sim::verdict_test {
namespace {

/// The most inconclusive runs that a valid campaign of this size may have.
std::uint64_t most_inconclusive(std::uint64_t runs, tolerance allowed) {
  std::uint64_t most = 0;
  while (verdict_of({runs, 0, most + 1}, allowed) == checker::verdict::valid)
    ++most;
  return most;
}

TEST(campaign_verdict, each_tolerance_has_its_threshold) {
  EXPECT_EQ(most_inconclusive(1'000, tolerance::few), 35U);
  EXPECT_EQ(most_inconclusive(1'000, tolerance::few_or_half), 500U);
  EXPECT_EQ(most_inconclusive(6, tolerance::few_or_half), 5U);
  EXPECT_EQ(most_inconclusive(6, tolerance::half), 3U);
  EXPECT_EQ(most_inconclusive(1'000, tolerance::all_but_one), 999U);
  EXPECT_EQ(most_inconclusive(3, tolerance::few), 2U);
}

TEST(campaign_verdict, a_violation_outweighs_doubts) {
  EXPECT_EQ(verdict_of(one_run(true, true)), checker::verdict::invalid);
  EXPECT_EQ(verdict_of(one_run(false, true)), checker::verdict::unknown);
  EXPECT_EQ(verdict_of(one_run(false, false)), checker::verdict::valid);
}

TEST(campaign_totals, go_on_from_their_json) {
  testing::totals sums;
  sums.runs = 3;
  sums.found = 1;
  sums.simulated = std::chrono::milliseconds{1'500};
  sums.acknowledged = 7;
  sums.failed = 2;
  sums.fired["kill"] = 4;
  sums.idle_steps = {"seed 2: a step"};
  sums.add(nlohmann::json(sums).get<testing::totals>());
  EXPECT_EQ(sums.runs, 6U);
  EXPECT_EQ(sums.found, 2U);
  EXPECT_EQ(sums.simulated, std::chrono::seconds{3});
  EXPECT_EQ(sums.acknowledged, 14U);
  EXPECT_EQ(sums.failed, 4U);
  EXPECT_EQ(sums.fired.at("kill"), 8U);
  EXPECT_EQ(sums.idle_steps.size(), 2U);
}

TEST(campaign_totals, keep_one_stack_for_each_warning) {
  testing::totals sums;
  for (const char* warning :
       {"c1 has timed out:\n  in poll",
        "c1 has timed out:\n  in read",
        "c2 has timed out:\n  in read"}) {
    testing::totals run;
    run.warnings = {warning};
    sums.add(run);
  }
  EXPECT_EQ(sums.warnings.size(), 2U);
}

}  // namespace
}  // namespace atomix::sim::verdict_test
