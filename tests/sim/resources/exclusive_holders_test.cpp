// SPDX-License-Identifier: Apache-2.0
// Who is told that it holds a lock: what is right is not reported, and what is wrong is.
#include "sim/resources/exclusive_holders.hpp"

#include <gtest/gtest.h>

namespace atomix::sim {
namespace {

struct exclusive_holders_test : testing::Test {
  world at{1};
  findings found{at};
  std::string stands_still;  // a client whose session is over without its knowing
  exclusive_holders lock{
      found, "lock", [this](const auto& client) { return client != stands_still; }};
};

TEST_F(exclusive_holders_test, a_lock_passes_from_one_to_the_next) {
  lock.granted("c1", 5, true);
  lock.given_up("c1");
  lock.granted("c2", 9, true);
  EXPECT_TRUE(found.empty());
}

TEST_F(exclusive_holders_test, two_connected_holders_are_found) {
  lock.granted("c1", 5, true);
  lock.granted("c2", 9, true);
  EXPECT_FALSE(found.empty());
}

TEST_F(exclusive_holders_test, a_holder_that_is_cut_off_does_not_count_until_it_is_back) {
  lock.granted("c1", 5, true);
  lock.connected("c1", false);
  lock.granted("c2", 9, true);
  EXPECT_TRUE(found.empty());
  lock.connected("c1", true);
  EXPECT_FALSE(found.empty());
}

TEST_F(exclusive_holders_test, news_of_a_grant_may_come_before_the_connection_is_known_to_stand) {
  lock.granted("c1", 5, false);
  lock.granted("c2", 9, true);
  EXPECT_TRUE(found.empty());
}

TEST_F(exclusive_holders_test, a_holder_whose_session_was_ended_early_may_not_know_yet) {
  lock.granted("c1", 5, true);
  stands_still = "c1";
  lock.granted("c2", 9, true);
  EXPECT_TRUE(found.empty());
  stands_still.clear();
  lock.granted("c3", 10, true);
  EXPECT_FALSE(found.empty());
}

TEST_F(exclusive_holders_test, a_token_that_does_not_grow_is_found) {
  lock.granted("c1", 5, true);
  lock.given_up("c1");
  lock.granted("c2", 5, true);
  EXPECT_FALSE(found.empty());
}

TEST_F(
    exclusive_holders_test, a_token_that_is_heard_of_late_is_found_unless_its_client_stood_still) {
  lock.granted("c1", 9, true);
  lock.given_up("c1");
  stands_still = "c2";
  lock.granted("c2", 5, true);
  EXPECT_TRUE(found.empty());
  lock.granted("c3", 6, true);
  EXPECT_FALSE(found.empty());
}

}  // namespace
}  // namespace atomix::sim
