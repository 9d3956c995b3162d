// SPDX-License-Identifier: Apache-2.0
#include "sim/run/verdict.hpp"

#include "sim/testing/campaign/totals.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <cstdint>
#include <vector>

namespace atomix::sim::verdict_test {
namespace {

using checker::verdict;

/// The most inconclusive runs that a valid campaign of this size may have.
std::uint64_t most_inconclusive(std::uint64_t runs) {
  std::uint64_t most = 0;
  while (decide({{runs, 0, most + 1}}).answer == verdict::valid)
    ++most;
  return most;
}

TEST(campaign_verdict, allows_five_inconclusive_runs_plus_three_percent_but_never_all) {
  EXPECT_EQ(most_inconclusive(1'000), 35U);
  EXPECT_EQ(most_inconclusive(100), 8U);
  EXPECT_EQ(most_inconclusive(6), 5U);
  EXPECT_EQ(most_inconclusive(3), 2U);
  EXPECT_EQ(most_inconclusive(1), 0U);
}

TEST(campaign_verdict, each_gap_has_a_reason_and_a_remedy_and_yields_to_a_violation) {
  const std::vector<evidence> gaps{
      {.counts = {0, 0, 0}},
      {.counts = {1, 0, 1}, .doubt = "no call succeeded"},
      {.counts = {100, 0, 9}},
      {.counts = {4, 4, 0}, .known = 4},
      {.counts = {4, 2, 2}, .known = 2},
      {.counts = {4, 0, 0}, .is_interrupted = true},
      {.counts = {4, 0, 0}, .asks_for_faults = true},
      {.counts = {100, 0, 0}, .has_effective_fault = true, .idle_kinds = {"kill"}},
      {.counts = {1'000, 0, 0}, .idle_checks = {"peers-reconnect"}},
      {.counts = {4, 0, 0}, .gaps = {{"a model is idle", "Call it."}}}};
  for (evidence seen : gaps) {
    const auto [answer, why] = decide(seen);
    EXPECT_EQ(answer, verdict::unknown) << why.reason;
    EXPECT_FALSE(why.reason.empty() || why.remedy.empty()) << why.reason;
    ++seen.counts.runs;
    ++seen.counts.found;
    EXPECT_EQ(decide(seen).answer, verdict::invalid) << why.reason;
  }
}

TEST(campaign_verdict, accepts_known_failures_and_a_kind_that_few_runs_have_missed) {
  EXPECT_EQ(decide({.counts = {4, 3, 0}, .known = 3}).answer, verdict::valid);
  const evidence few{.counts = {99, 0, 0}, .has_effective_fault = true, .idle_kinds = {"kill"}};
  EXPECT_EQ(decide(few).answer, verdict::valid);
}

TEST(campaign_verdict, accepts_a_check_that_fewer_than_a_thousand_runs_have_missed) {
  EXPECT_EQ(decide({.counts = {999, 0, 0}, .idle_checks = {"models"}}).answer, verdict::valid);
  EXPECT_EQ(decide({.counts = {1'000, 0, 0}}).answer, verdict::valid);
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
