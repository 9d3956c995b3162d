// SPDX-License-Identifier: Apache-2.0
// When the callback thread may run the event loop.
#include "actors/runtime/sharing_policy.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {
namespace {

using namespace std::chrono_literals;

sharing_policy after_batches(sharing_policy::duration idle, sharing_policy::duration busy) {
  sharing_policy policy;
  for (int i = 0; i < 100; ++i)
    policy.note_batch(idle, busy);
  return policy;
}

TEST(sharing_policy, shares_only_for_frequent_short_batches) {
  EXPECT_FALSE(sharing_policy{}.should_share());
  EXPECT_TRUE(after_batches(1ms, 50us).should_share());
  EXPECT_FALSE(after_batches(10ms, 50us).should_share());
  EXPECT_FALSE(after_batches(1ms, 500us).should_share());
}

TEST(sharing_policy, ends_after_a_quiet_time) {
  sharing_policy policy = after_batches(100us, 10us);
  policy.note_batch(1s, 10us);
  EXPECT_FALSE(policy.should_share());
}

TEST(sharing_policy, excuses_one_stall) {
  sharing_policy policy = after_batches(100us, 10us);
  policy.note_stall();
  policy.note_batch(100us, 20ms);
  EXPECT_TRUE(policy.should_share());
}

TEST(sharing_policy, risks_two_stalls_a_second) {
  sharing_policy policy = after_batches(100us, 10us);
  int stalls = 0;
  for (auto time = 0ms; time < 100s; time += 1ms) {
    if (policy.should_share()) {
      policy.note_stall();
      ++stalls;
    }
    policy.note_batch(900us, 100us);
  }
  EXPECT_NEAR(stalls, 200, 2);
}

}  // namespace
}  // namespace atomix::actors
