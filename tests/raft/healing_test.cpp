// SPDX-License-Identifier: Apache-2.0
// Nodes that have lost entries, elections on slow disks, and learners that replace voters.
#include "raft/core/configuration.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>

#include "tests/raft/one_core.hpp"

namespace atomix::raft::healing_test {
namespace {

constexpr node_id four{4};

TEST(lost_entries, a_commit_index_beyond_the_log_proves_them) {
  core c = node_with({2, 2});
  EXPECT_FALSE(hear(c, two, heartbeat{term_t{2}, index_t{2}, 0}).urgent.empty());
  EXPECT_FALSE(c.view().has_forgotten);
  EXPECT_TRUE(hear(c, two, heartbeat{term_t{2}, index_t{3}, 0}).empty());
  EXPECT_TRUE(c.view().has_forgotten);
}

TEST(lost_entries, so_does_a_commit_index_of_a_term_that_the_node_never_saved) {
  core c = node_with({2, 2, 2});
  EXPECT_TRUE(hear(c, two, heartbeat{term_t{3}, index_t{2}, 0}).committed.empty());
  EXPECT_TRUE(c.view().has_forgotten);
}

TEST(lost_entries, a_snapshot_does_not_hide_them) {
  core c = node_with({2, 2});
  const entry_id begin{term_t{2}, index_t{9}};
  EXPECT_EQ(hear(c, two, log_begins{term_t{2}, begin, index_t{2}}).snapshot_from, two);
  EXPECT_FALSE(c.view().has_forgotten);
  EXPECT_TRUE(hear(c, two, log_begins{term_t{2}, begin, index_t{3}}).snapshot_from.is_none());
  EXPECT_TRUE(c.view().has_forgotten);
}

TEST(lost_entries, heartbeats_of_a_new_or_an_old_leader_prove_nothing) {
  core c = node_with({2, 2});
  (void)hear(c, two, heartbeat{term_t{3}, index_t{}, 0});
  (void)hear(c, three, heartbeat{term_t{2}, index_t{9}, 0});
  EXPECT_FALSE(c.view().has_forgotten);
}

TEST(lost_entries, the_node_takes_no_part_until_it_has_a_new_number) {
  core c = node_with({2, 2});
  (void)hear(c, two, heartbeat{term_t{2}, index_t{3}, 0});
  EXPECT_TRUE(hear(c, three, vote_request{term_t{3}, id(2, 5), ballot::vote}).empty());
  for (std::uint64_t i = 1; i < 100; ++i)
    ASSERT_TRUE(c.step(tick{i * 10}).empty());
  (void)c.step(renumbered{four});
  EXPECT_EQ(c.view().role, role_name::learner);
  const effects out = hear(c, two, append_of(2, id(2, 2), 3, {command(2, 3)}));
  EXPECT_EQ(out.committed.size(), 3U) << "it has kept its log";
}

struct election_backoff_test : testing::Test {
  core c = node_with({1});
  std::uint64_t now_ms = 0;

  std::uint64_t ticks_until_pre_vote() {
    std::uint64_t ticks = 1;
    while (c.step(tick{now_ms += 10}).urgent.empty())
      ++ticks;
    return ticks;
  }
  /// Requires: it has asked for pre-votes. Returns for how many ticks it was a candidate.
  std::uint64_t run_election(bool votes_come_late) {
    const term_t term = c.view().state.term.next();
    (void)hear(c, two, vote_reply{term, ballot::pre_vote, true});
    const std::uint64_t ticks = ticks_until_pre_vote();
    if (votes_come_late) {
      (void)hear(c, one, vote_reply{term, ballot::vote, true});
      (void)hear(c, two, vote_reply{term, ballot::vote, true});
    }
    return ticks;
  }
};

TEST_F(election_backoff_test, late_votes_double_the_timeout_up_to_a_limit) {
  ticks_until_pre_vote();
  for (const std::uint64_t least : {10U, 20U, 40U, 80U, 80U}) {
    const std::uint64_t ticks = run_election(true);
    EXPECT_GE(ticks, least);
    EXPECT_LT(ticks, 2 * least);
  }
}

TEST_F(election_backoff_test, votes_that_never_come_do_not) {
  ticks_until_pre_vote();
  for (int i = 0; i < 4; ++i)
    EXPECT_LT(run_election(false), 20U);
}

TEST_F(election_backoff_test, a_stable_leader_ends_it) {
  ticks_until_pre_vote();
  run_election(true);
  run_election(true);
  for (int i = 0; i < 250; ++i) {
    (void)hear(c, two, heartbeat{c.view().state.term, index_t{}, 0});
    (void)c.step(tick{now_ms += 10});
  }
  ticks_until_pre_vote();
  EXPECT_LT(run_election(false), 20U);
}

configuration with_successor() {
  configuration c;
  c.cluster = "a cluster";
  c.voters = {one, two, three};
  c.learners = {four};
  c.successors = {{four, three}};
  for (const node_id member : members_of(c))
    c.members[member] = {"uuid", "name", "address"};
  return c;
}

TEST(successors, are_stored_among_the_limits) {
  configuration c = with_successor();
  c.limits = {{"replies_max", 5}};
  c.restored_at = index_t{77};
  EXPECT_EQ(decode_configuration(encode(c)).value(), c);
  // As an older program writes what it has read.
  configuration older = c;
  older.successors.clear();
  older.restored_at = {};
  older.limits.insert({{"restored at", 77}, {"successor 4", 3}});
  EXPECT_EQ(encode(older), encode(c));
}

TEST(source_of_a_restore, is_stored_among_the_limits_and_ends_with_the_next_restore) {
  configuration c = with_successor();
  c.restored_at = index_t{77};
  c.restored_from = "source";
  EXPECT_EQ(decode_configuration(encode(c)).value(), c);
  // An older program restores this cluster again, and carries the unknown name along.
  c.restored_at = index_t{99};
  c.restored_from.clear();
  configuration older = c;
  older.limits["restored from source"] = 77;
  EXPECT_EQ(decode_configuration(encode(older)).value(), c);
}

TEST(successors, take_the_place_of_their_voter_once_they_have_caught_up) {
  options o = of_three(one);
  o.initial = with_successor();
  core c{o, with_log({1})};
  std::uint64_t now_ms = 0;
  while (c.step(tick{now_ms += 10}).urgent.empty()) {
  }
  (void)hear(c, two, vote_reply{term_t{2}, ballot::pre_vote, true});
  (void)hear(c, one, vote_reply{term_t{2}, ballot::vote, true});
  (void)hear(c, two, vote_reply{term_t{2}, ballot::vote, true});
  const auto beat_after_saving = [&](const std::set<node_id>& followers) {
    const entry_id last = c.view().last;
    (void)c.step(saved{last});
    for (const node_id follower : followers)
      (void)hear(c, follower, append_reply{term_t{2}, true, last.index, {}});
    for (unsigned i = 0; i < o.heartbeat_ticks; ++i)
      (void)c.step(tick{now_ms += 10});
  };
  beat_after_saving({two});
  EXPECT_EQ(c.members(), with_successor());
  beat_after_saving({two, four});
  EXPECT_EQ(c.members().voters, (std::set{one, two, four}));
  EXPECT_EQ(c.members().outgoing, (std::set{one, two, three}));
  beat_after_saving({two, four});
  EXPECT_EQ(members_of(c.members()), (std::set{one, two, four}));
  EXPECT_TRUE(c.members().successors.empty());
}

}  // namespace
}  // namespace atomix::raft::healing_test
