// SPDX-License-Identifier: Apache-2.0
// What goes by the book is left alone, what does not is named.
#include "tests/sim/invariants/quorum_lab.hpp"

namespace atomix::sim {
namespace {

TEST_F(quorum_properties_test, a_correct_election) {
  start(ada, 1, {});
  elect_ada();
  EXPECT_EQ(first(), "");
}

TEST_F(quorum_properties_test, a_leader_without_votes) {
  start(ada, 1, {});
  // The checks have not seen the vote that made her leader.
  while (cores.at(ada)->view().role == raft::role_name::follower)
    step(ada, raft::tick{});
  step(ada, raft::received{bob, raft::vote_reply{term_t{2}, raft::ballot::pre_vote, true}});
  static_cast<void>(cores.at(ada)->step(
      raft::received{bob, raft::vote_reply{term_t{2}, raft::ballot::vote, true}}));
  step(ada, raft::received{ada, raft::vote_reply{term_t{2}, raft::ballot::vote, true}});
  EXPECT_EQ(first(), "elected by a majority");
}

TEST_F(quorum_properties_test, a_campaign_by_a_pre_vote_for_an_earlier_term) {
  start(ada, 1, {});
  while (cores.at(ada)->view().role == raft::role_name::follower)
    step(ada, raft::tick{});
  const auto allow = [](std::uint64_t term) {
    return raft::received{bob, raft::vote_reply{term_t{term}, raft::ballot::pre_vote, true}};
  };
  step(ada, allow(1));
  EXPECT_EQ(cores.at(ada)->view().role, raft::role_name::pre_candidate);
  // What she does of one for the next term is told as if it were of that.
  const raft::effects out = cores.at(ada)->step(allow(2));
  EXPECT_EQ(cores.at(ada)->view().role, raft::role_name::candidate);
  quorums.stepped(*cores.at(ada), cores.at(ada)->view(), allow(1), out, {});
  EXPECT_EQ(first(), "pre-vote before elections");
}

TEST_F(quorum_properties_test, a_leader_that_goes_back_entry_by_entry) {
  std::vector<raft::entry> log;
  for (std::uint64_t i = 1; i <= 40; ++i)
    log.push_back(entry(1, i));
  start(bob, 1, {});
  start(ada, 1, log);
  elect_ada();
  const auto refuse = [&](std::uint64_t index) {
    const raft::entry_id hint{term_t{1}, index_t{index - 1}};
    step(ada, raft::received{bob, raft::append_reply{term_t{2}, false, index_t{index}, hint}});
  };
  for (int repeated = 0; repeated < 20; ++repeated)
    refuse(40);
  for (std::uint64_t index = 39; index > 30; --index)
    refuse(index);
  EXPECT_EQ(first(), "");
  for (std::uint64_t index = 30; index > 25; --index)
    refuse(index);
  EXPECT_EQ(first(), "catching up");
}

TEST_F(quorum_properties_test, a_peer_that_is_lost_and_connected) {
  start(bob, 1, {});
  quorums.know_links([](node_id one, node_id other) { return one == bob && other == eve; });
  step(bob, raft::peer_lost{ada});
  EXPECT_EQ(first(), "");
  step(bob, raft::peer_lost{eve});
  EXPECT_EQ(first(), "lost connections");
}

TEST_F(quorum_properties_test, a_refusal_that_forgets_what_the_logs_share) {
  const std::vector<raft::entry> shared{entry(1, 1), entry(1, 2), entry(1, 3)};
  start(bob, 1, shared);
  start(ada, 1, shared);
  elect_ada();
  const raft::received in{
      ada, raft::append_request{term_t{2}, {term_t{2}, index_t{4}}, index_t{}, {}}};
  raft::effects out = step(bob, in);
  EXPECT_EQ(first(), "");
  std::get<raft::append_reply>(out.after_save.front().body).hint = {};
  quorums.stepped(*cores.at(bob), cores.at(bob)->view(), in, out, {});
  EXPECT_EQ(first(), "catching up");
}

TEST_F(quorum_properties_test, a_term_without_a_candidate) {
  start(ada, 1, {});
  start(bob, 1, {});
  elect_ada();
  step(bob, raft::received{ada, raft::heartbeat{term_t{2}, {}, 1}});
  EXPECT_EQ(first(), "");
  step(bob, raft::received{ada, raft::heartbeat{term_t{3}, {}, 1}});
  EXPECT_EQ(first(), "terms begin with an election");
}

/// Bob votes for ada, hears no more of her, and asks for votes himself.
struct election_wait : quorum_properties_test {
  void give_up_on_ada() {
    start(ada, 1, {});
    start(bob, 1, {});
    elect_ada();
    step(bob, raft::received{ada, raft::vote_request{term_t{2}, {}, raft::ballot::vote}});
    while (cores.at(bob)->view().role == raft::role_name::follower)
      step(bob, raft::tick{});
  }
};

TEST_F(election_wait, of_a_timeout_is_enough) {
  quorums.know_election_ticks(raft::options{}.election_ticks);
  give_up_on_ada();
  EXPECT_EQ(first(), "");
}

TEST_F(election_wait, of_less_is_too_little) {
  quorums.know_election_ticks(2 * raft::options{}.election_ticks);
  give_up_on_ada();
  EXPECT_EQ(first(), "votes reset the election timeout");
}

TEST_F(quorum_properties_test, a_vote_for_a_log_that_is_older_and_no_answer_at_all) {
  start(ada, 1, {});
  elect_ada();
  start(bob, 1, {entry(1, 1)});
  const raft::vote_request asked{term_t{2}, {term_t{0}, index_t{0}}, raft::ballot::vote};
  const raft::received in{ada, asked};
  raft::effects out = cores.at(bob)->step(in);
  quorums.stepped(*cores.at(bob), cores.at(bob)->view(), in, out, {});
  EXPECT_EQ(first(), "");
  out.after_save.push_back({ada, raft::vote_reply{term_t{2}, raft::ballot::vote, true}});
  quorums.stepped(*cores.at(bob), cores.at(bob)->view(), in, out, {});
  EXPECT_EQ(first(), "votes for up-to-date logs");
  out.after_save.clear();
  quorums.stepped(*cores.at(bob), cores.at(bob)->view(), in, out, {});
  EXPECT_EQ(found.all().back().property, "vote requests get replies");
}

TEST_F(quorum_properties_test, a_commit_that_a_majority_holds) {
  start(ada, 2, {entry(1, 1), entry(2, 2)});
  start(bob, 2, {entry(1, 1), entry(2, 2)});
  start(eve, 2, {entry(1, 1)});
  quorums.committed(ada, {term_t{2}, index_t{2}});
  EXPECT_EQ(first(), "");
}

TEST_F(quorum_properties_test, a_commit_that_a_minority_holds) {
  start(ada, 2, {entry(1, 1), entry(2, 2)});
  start(bob, 2, {entry(1, 1)});
  start(eve, 2, {entry(1, 1)});
  quorums.committed(ada, {term_t{2}, index_t{2}});
  EXPECT_EQ(first(), "committed entries survive elections");
}

// Figure 8 of the paper: the entry is on a majority, and eve's newer log wins all the same.
TEST_F(quorum_properties_test, a_commit_of_an_older_term_by_counting) {
  start(ada, 4, {entry(1, 1), entry(2, 2)});
  start(bob, 4, {entry(1, 1), entry(2, 2)});
  start(eve, 3, {entry(1, 1), entry(3, 2)});
  quorums.committed(ada, {term_t{2}, index_t{2}});
  EXPECT_EQ(first(), "committed entries survive elections");
}

TEST_F(
    quorum_properties_test,
    a_commit_that_comes_when_a_majority_has_the_entry_and_one_that_does_not) {
  start(ada, 1, {});
  elect_ada();
  const raft::status before = cores.at(ada)->view();
  step(ada, raft::saved{before.last});
  const raft::received in{bob, raft::append_reply{before.state.term, true, before.last.index, {}}};
  step(ada, in);
  EXPECT_EQ(first(), "");
  quorums.stepped(*cores.at(ada), before, in, {}, {});
  EXPECT_EQ(first(), "commits are prompt");
}

/// Ada leads, with all of her log committed and a read under way.
struct reads_property : quorum_properties_test {
  void SetUp() override {
    quorum_properties_test::SetUp();
    start(ada, 1, {});
    elect_ada();
    const auto now = cores.at(ada)->view();
    step(ada, raft::saved{now.last});
    step(ada, raft::received{bob, raft::append_reply{now.state.term, true, now.last.index, {}}});
    step(ada, raft::read{7}, index_t{1});
  }
  void confirm(node_id from, std::uint64_t round) {
    step(ada, raft::received{from, raft::heartbeat_reply{term_t{2}, round}});
  }
  /// As if ada granted it.
  void grant(std::uint64_t read, index_t seen) {
    raft::effects granted;
    granted.reads.push_back({read, seen});
    quorums.stepped(*cores.at(ada), cores.at(ada)->view(), raft::applied{}, granted, index_t{5});
  }
};

TEST_F(reads_property, granted_once_a_majority_has_confirmed) {
  confirm(bob, 1);
  EXPECT_EQ(first(), "");
}

TEST_F(reads_property, that_sees_less_than_was_committed) {
  step(ada, raft::read{8}, index_t{5});
  confirm(bob, 1);
  confirm(bob, 2);
  EXPECT_EQ(first(), "read index");
}

TEST_F(reads_property, without_confirmation) {
  grant(7, index_t{1});
  EXPECT_EQ(first(), "read index");
}

TEST_F(reads_property, with_only_an_earlier_confirmation) {
  step(ada, raft::read{8}, index_t{1});
  confirm(bob, 1);
  EXPECT_EQ(first(), "");
  grant(8, index_t{1});
  EXPECT_EQ(first(), "read index");
}

TEST_F(quorum_properties_test, a_leader_that_hears_no_follower) {
  quorums.know_election_ticks(2);
  start(ada, 1, {});
  elect_ada();
  for (int i = 0; i < 3; ++i)
    step(ada, raft::tick{});
  EXPECT_EQ(first(), "");
  step(ada, raft::tick{});
  EXPECT_EQ(first(), "check quorum");
}

}  // namespace
}  // namespace atomix::sim
