// SPDX-License-Identifier: Apache-2.0
// Messages that no correct node sends: they used to end the process that received them.
#include "raft/core/message_check.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::raft::message_check_test {
namespace {

entry in_term(std::uint64_t term, std::uint64_t time = 0) {
  return {{term_t{term}, index_t{}}, entry_kind::command, log_time{time}, {}};
}

struct row {
  const char* what;
  message body;
  bool sound;
};

TEST(message_check, refuses_what_contradicts_itself) {
  entry unreadable = in_term(1);
  unreadable.kind = entry_kind::configuration;
  unreadable.data = shared_bytes{std::string(1, '\0')};
  const entry_id nowhere;
  const entry_id at{term_t{2}, index_t{5}};
  const std::vector<row> rows = {
      {"an empty append", append_request{term_t{1}, nowhere, {}, {}}, true},
      {"terms that grow", append_request{term_t{3}, at, {}, {in_term(2), in_term(3)}}, true},
      {"no term", append_request{term_t{}, nowhere, {}, {}}, false},
      {"an entry without a term", append_request{term_t{3}, at, {}, {in_term(0)}}, false},
      {"an entry of a later term", append_request{term_t{3}, at, {}, {in_term(4)}}, false},
      {"terms that fall", append_request{term_t{3}, at, {}, {in_term(3), in_term(2)}}, false},
      {"a term below the previous one", append_request{term_t{3}, at, {}, {in_term(1)}}, false},
      {"times that fall", append_request{term_t{3}, at, {}, {in_term(3, 9), in_term(3, 8)}}, false},
      {"an unreadable configuration", append_request{term_t{1}, nowhere, {}, {unreadable}}, false},
      {"an index without a term", append_request{term_t{3}, {{}, index_t{5}}, {}, {}}, false},
      {"a heartbeat", heartbeat{term_t{1}, {}, 0, {}}, true},
      {"a heartbeat without a term", heartbeat{}, false},
      {"a first vote request", vote_request{term_t{1}, nowhere, ballot::vote}, true},
      {"a candidate from the past", vote_request{term_t{1}, at, ballot::vote}, false},
      {"a refusal by a voter without a term", vote_reply{}, true},
      {"a term that leaves no next one", vote_request{term_t{~0ULL}, nowhere, ballot::vote}, false},
      {"a time that leaves no next one", heartbeat{term_t{1}, {}, 0, log_time{~0ULL}}, false},
  };
  for (const row& r : rows)
    EXPECT_EQ(check_message(r.body).ok(), r.sound) << r.what;
}

TEST(message_check, refuses_logs_that_no_node_writes) {
  const hard_state state{term_t{2}, node_id{}};
  EXPECT_TRUE(check_recovered({state, {in_term(1), in_term(2)}}).ok());
  EXPECT_TRUE(check_recovered({}).ok()) << "a new one";
  EXPECT_FALSE(check_recovered({state, {in_term(2), in_term(1)}}).ok());
  EXPECT_FALSE(check_recovered({state, {in_term(1), in_term(3)}}).ok());
}

/// Node 1, alone or with two others.
options of_a_cluster(std::set<node_id> voters) {
  options o;
  o.self = node_id{1};
  o.initial.voters = std::move(voters);
  return o;
}

TEST(message_check, refuses_what_a_follower_knows_better) {
  core follower{of_a_cluster({node_id{1}, node_id{2}, node_id{3}}), {}};
  entry one = in_term(1);
  one.id.index = index_t{1};
  const append_request first{term_t{1}, {}, index_t{1}, {one}};
  EXPECT_TRUE(check_against(follower, first).ok());
  (void)follower.step(received{node_id{2}, first});
  ASSERT_EQ(follower.view().commit, index_t{1});

  entry other = in_term(2);
  other.id.index = index_t{1};
  EXPECT_TRUE(check_against(follower, first).ok()) << "it may come again";
  EXPECT_FALSE(check_against(follower, append_request{term_t{2}, {}, {}, {other}}).ok());
}

TEST(message_check, refuses_what_a_leader_knows_better) {
  core leader{of_a_cluster({node_id{1}}), {}};
  while (leader.view().role != role_name::leader) {
    const effects out = leader.step(tick{});
    for (const outbound& m : out.after_save)
      (void)leader.step(received{m.to, m.body});
  }
  const status now = leader.view();
  const term_t term = now.state.term;
  EXPECT_FALSE(check_against(leader, append_request{term, {}, {}, {}}).ok());
  EXPECT_FALSE(check_against(leader, heartbeat{term, {}, 0, {}}).ok());
  EXPECT_TRUE(check_against(leader, heartbeat{term.next(), {}, 0, {}}).ok()) << "it was deposed";
  EXPECT_TRUE(check_against(leader, append_reply{term, true, now.last.index, {}}).ok());
  EXPECT_FALSE(check_against(leader, append_reply{term, true, now.last.index.next(), {}}).ok());
}

}  // namespace
}  // namespace atomix::raft::message_check_test
