// SPDX-License-Identifier: Apache-2.0
// Which goal a leader balances by, and which members it holds to be stalled.
#include "actors/rules/members/goal.hpp"

#include "actors/rules/members/stalled_members.hpp"

#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::actors::goal_test {
namespace {

/// Three voters whose programs know goals; n1 judges.
struct goal_of_balancing : testing::Test {
  goal_of_balancing() {
    c.cluster = "uuid";
    for (std::uint64_t i = 1; i <= 3; ++i) {
      c.voters.emplace(i);
      c.members[node_id{i}] = {"", "n" + std::to_string(i), "", {feature_balance_goal}};
    }
  }

  /// The hints of n1 and of those that are connected. Returns the hint in force.
  std::uint64_t with_hints(const std::vector<std::uint64_t>& hints) {
    membership_setup own;
    own.self = node_id{1};
    own.name = "n1";
    own.features = {feature_balance_goal};
    own.balance = {hints.front(), 0};
    connected_members peers{own};
    for (std::size_t i = 1; i < hints.size(); ++i) {
      peer_hello g;
      g.id = node_id{i + 1};
      g.name = c.members[g.id].name;
      g.features = c.members[g.id].offers;
      g.balance = {hints[i], 0};
      peers.greeted(g);
    }
    record_options(peers, c);
    said = report_goal(peers, c).unused_options;
    return goal_in_force(peers, c).quorum_hint;
  }

  raft::configuration c;
  std::string said;
};

TEST_F(goal_of_balancing, follows_the_options_only_when_all_agree) {
  EXPECT_EQ(with_hints({1, 0, 0}), 0U);
  EXPECT_EQ(with_hints({3, 3, 3}), 3U);
  EXPECT_TRUE(said.empty() && c.features.empty());
  EXPECT_EQ(with_hints({1, 3, 3}), 3U);
  EXPECT_TRUE(absl::StrContains(said, "disagree (n1: --quorum-hint 1 --backup-count 0; n2, n3: "))
      << said;
  EXPECT_EQ(with_hints({0, 3, 3}), 3U);
  EXPECT_EQ(with_hints({1, 1}), 3U) << "n3 is absent";
  EXPECT_EQ(with_hints({1, 1, 1}), 1U);
  EXPECT_EQ(with_hints({0, 0, 0}), 0U);
  EXPECT_TRUE(c.limits.empty());
}

TEST_F(goal_of_balancing, a_command_overrules_all_options) {
  c.features.insert(feature_balance_goal);
  set_goal(c, {3, 0});
  EXPECT_EQ(with_hints({0, 3, 0}), 3U);
  EXPECT_EQ(said, "");
  EXPECT_EQ(with_hints({1, 1, 1}), 3U);
  EXPECT_TRUE(absl::StrContains(said, "ignored (n1, n2, n3: --quorum-hint 1")) << said;
  set_goal(c, {});
  EXPECT_EQ(with_hints({3, 3, 3}), 0U);
}

TEST_F(goal_of_balancing, without_a_recorded_goal_one_flag_takes_no_vote) {
  EXPECT_EQ(with_hints({1, 3, 3}), 0U);
  EXPECT_EQ(with_hints({1, 1}), 3U) << "n3 is absent";
  EXPECT_FALSE(recorded_goal(c));
}

TEST_F(goal_of_balancing, stays_while_the_features_of_an_absent_member_are_unknown) {
  EXPECT_EQ(with_hints({2, 2, 2}), 2U);
  c.members[node_id{3}].offers.clear();
  EXPECT_EQ(with_hints({3, 3}), 2U);
}

/// The leader has committed entry 10, and the follower has entry 9.
struct stalls : testing::Test {
  stalls() {
    now.leader.commit = now.leader.last.index = index_t{10};
    now.followers[follower].match = index_t{9};
    look_after(0);
  }
  void look_after(std::uint64_t ms) {
    now.now_ms += ms;
    reports += watch.look(now, c).size();
  }
  void pass(std::uint64_t ms) {
    for (std::uint64_t i = 0; i < ms; i += 100)
      look_after(100);
  }

  const node_id follower{2};
  stalled_members watch{400, 1'000};
  stalled_members::sample now;
  raft::configuration c;
  std::size_t reports = 0;
};

TEST_F(stalls, are_reported_once_and_end_with_the_next_entry) {
  pass(900);
  EXPECT_TRUE(watch.is_stalled(follower) && !watch.is_stalled_too_long(follower));
  pass(900);
  EXPECT_TRUE(watch.is_stalled_too_long(follower));
  EXPECT_EQ(reports, 1U);
  now.leader.commit = now.leader.last.index = index_t{99};
  now.followers[follower].match = index_t{10};
  pass(100);
  EXPECT_FALSE(watch.is_stalled(follower));
}

TEST_F(stalls, do_not_count_while_nothing_commits_or_the_leader_is_paused) {
  now.leader.last.index = index_t{11};
  pass(5'000);
  now.leader.commit = index_t{11};
  pass(100);
  look_after(5'000);
  EXPECT_FALSE(watch.is_stalled(follower));
}

TEST_F(stalls, are_remembered_of_a_reserve_until_it_gets_entries_again) {
  pass(1'000);
  c.spares[follower] = member_kind::reserve;
  pass(500);
  EXPECT_TRUE(watch.is_stalled_too_long(follower));
  c.spares[follower] = member_kind::passive;
  pass(100);
  EXPECT_FALSE(watch.is_stalled(follower));
}

}  // namespace
}  // namespace atomix::actors::goal_test
