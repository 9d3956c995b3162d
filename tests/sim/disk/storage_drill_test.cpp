// SPDX-License-Identifier: Apache-2.0
// The storage drill has no false alarms, and finds the bugs that are planted in raft/storage.
#include "sim/service/epilogues/drills/storage_drill.hpp"

#include "instrumentation/planted.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace atomix::sim::storage_drill_test {
namespace {

std::string first_violation(bug wrong, std::uint64_t drills) {
  plant(wrong);
  std::string found;
  for (std::uint64_t seed = 1; seed <= drills && found.empty(); ++seed)
    found = run_storage_drill(prng{seed}, 80);
  plant(bug::none);
  return found;
}

TEST(storage_drill, finds_nothing_without_a_bug) {
  EXPECT_EQ(first_violation(bug::none, 30), "");
}

TEST(storage_drill, finds_entries_that_are_lost_after_an_installed_snapshot) {
  EXPECT_NE(first_violation(bug::log_restart_unmarked, 200), "");
}

TEST(storage_drill, finds_files_that_are_removed_too_early) {
  EXPECT_NE(first_violation(bug::removal_before_directory_sync, 2'000), "");
}

TEST(storage_drill, finds_damage_that_is_taken_for_a_torn_write) {
  EXPECT_NE(first_violation(bug::damage_taken_for_torn, 200), "");
}

}  // namespace
}  // namespace atomix::sim::storage_drill_test
