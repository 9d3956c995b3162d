// SPDX-License-Identifier: Apache-2.0
// Which faults explain which errors in a member's log.
#include "sim/service/invariants/logged_errors.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace atomix::sim::logged_errors_test {
namespace {

class logged_errors : public ::testing::Test {
 protected:
  disk media{prng{1}};
  std::set<std::string> lost;
};

TEST_F(logged_errors, no_fault_explains_an_unknown_error) {
  lost.insert("/data/a");
  EXPECT_FALSE(is_explained("something is wrong with /data/a", {media, lost, true, true}));
}

TEST_F(logged_errors, only_a_lost_file_may_be_missing) {
  const std::string error = "a file is damaged: /data/a does not exist";
  media.note_alteration("/data/a");
  lost.insert("/data/b");
  EXPECT_FALSE(is_explained(error, {media, lost, true, true}));
  lost.insert("/data/a");
  EXPECT_TRUE(is_explained(error, {media, lost}));
}

TEST_F(logged_errors, only_an_altered_file_may_be_damaged) {
  const std::string error = "a file is damaged: /data/a has a wrong checksum";
  media.note_alteration("/data/b");
  EXPECT_FALSE(is_explained(error, {media, lost}));
  media.note_alteration("/data/a");
  EXPECT_TRUE(is_explained(error, {media, lost}));
}

TEST_F(logged_errors, the_log_waits_for_room_only_after_a_failed_write) {
  EXPECT_FALSE(is_explained("the log waits for room", {media, lost, true, false}));
  EXPECT_TRUE(is_explained("the log waits for room", {media, lost, false, true}));
}

}  // namespace
}  // namespace atomix::sim::logged_errors_test
