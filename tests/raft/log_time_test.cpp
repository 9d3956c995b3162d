// SPDX-License-Identifier: Apache-2.0
// Log time while the leader's entries do not commit.
#include <gtest/gtest.h>

#include "tests/raft/one_core.hpp"

namespace atomix::raft::log_time_test {
namespace {

struct leader_clock : testing::Test {
  void SetUp() override {
    while (c.step(tick{now_ms += 10}).urgent.empty()) {
    }
    (void)hear(c, two, vote_reply{term, ballot::pre_vote, true});
    for (const node_id voter : {one, two})
      (void)hear(c, voter, vote_reply{term, ballot::vote, true});
    commit_all();
  }
  /// Returns the log time that has passed. The followers answer heartbeats.
  std::uint64_t pass(std::uint64_t ms) {
    const log_time before = c.view().now;
    for (const std::uint64_t end = now_ms + ms; now_ms < end;) {
      (void)c.step(tick{now_ms += 10});
      (void)hear(c, two, heartbeat_reply{term});
    }
    return c.view().now.value() - before.value();
  }
  void append() { (void)c.step(propose{{proposal{.data = shared_bytes{"x"}}}}); }
  void commit_all() {
    for (const node_id follower : {two, three})
      (void)hear(c, follower, append_reply{term, true, c.view().last.index, {}});
    ASSERT_EQ(c.view().commit, c.view().last.index);
  }

  const term_t term{2};
  core c = node_with({1});
  std::uint64_t now_ms = 0;
};

TEST_F(leader_clock, it_stops_in_a_stall_and_does_not_catch_up) {
  EXPECT_EQ(pass(3'000), 3'000U);
  append();
  EXPECT_EQ(pass(12'000), commit_wait_ms_max);
  const log_time stopped = c.view().now;
  commit_all();
  EXPECT_EQ(c.view().now, stopped);
  EXPECT_EQ(pass(3'000), 3'000U);
}

TEST_F(leader_clock, it_goes_on_while_commits_are_merely_slow) {
  for (int i = 0; i < 10; ++i) {
    append();
    EXPECT_EQ(pass(400), 400U);
    commit_all();
  }
}

}  // namespace
}  // namespace atomix::raft::log_time_test
