// SPDX-License-Identifier: Apache-2.0
// The core drill has no false alarms, and finds bugs of raft/core that whole clusters rarely show.
#include "sim/service/epilogues/drills/core_drill.hpp"

#include "instrumentation/planted.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace atomix::sim::core_drill_test {
namespace {

std::string first_violation(bug wrong, std::uint64_t drills) {
  plant(wrong);
  std::string found;
  for (std::uint64_t seed = 1; seed <= drills && found.empty(); ++seed)
    found = run_core_drill(prng{seed}, 500);
  plant(bug::none);
  return found;
}

void expect_found(bug wrong, const std::string& check) {
  const std::string found = first_violation(wrong, 2'000);
  EXPECT_NE(found.find(check), std::string::npos) << found;
}

TEST(core_drill, finds_nothing_without_a_bug) {
  EXPECT_EQ(first_violation(bug::none, 200), "");
}

TEST(core_drill, finds_old_entries_that_are_committed_by_counting) {
  expect_found(bug::old_term_counted, "committed entries survive elections");
}

TEST(core_drill, finds_a_configuration_that_outlives_its_entry) {
  expect_found(bug::replaced_configuration_stays, "configurations follow the log");
}

TEST(core_drill, finds_commands_that_a_failed_transfer_drops) {
  expect_found(bug::held_proposals_dropped, "accepted commands are appended");
}

TEST(core_drill, finds_a_diverged_log_that_passes_for_a_snapshot) {
  EXPECT_NE(first_violation(bug::log_begin_matched_by_index, 2'000), "");
}

}  // namespace
}  // namespace atomix::sim::core_drill_test
