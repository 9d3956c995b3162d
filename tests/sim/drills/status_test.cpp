// SPDX-License-Identifier: Apache-2.0
// Something is wrong with one of three members. Status must name it and the cause, and count it
// no more.
#include "actors/base/status_reply.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::status_test {
namespace {

class status_drill : public drill {
 protected:
  status_drill() : drill(3, with_slow_log) {}

  static void with_slow_log(actors::replica_setup& setup) {
    setup.slow_request = std::chrono::milliseconds{140};
    setup.compare_every = std::chrono::hours{1};  // the script counts the writes
  }
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(drill::SetUp());
    ASSERT_TRUE(is_healthy());
  }

  static constexpr sim_duration stall = 5 * second;

  [[nodiscard]] extra_server& victim() const { return member(1); }
  [[nodiscard]] const std::string& name() const { return victim().setup().name; }

  const counter number_{connect(), "number"};
};

/// Judges the answers of a healthy cluster with one figure changed: for states that no fault of the
/// simulator holds for long enough.
class verdict_drill : public status_drill {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(status_drill::SetUp());
    for (int tries = 0; tries < 10 && !actors::judge_health(real_).is_good(); ++tries)
      ask_all();
    ASSERT_EQ(verdict(real_), "survives 1");
  }

  [[nodiscard]] std::string key_of(std::size_t i) const {
    return member(i).setup().listen.to_string();
  }

  void ask_all() {
    wire::Request request;
    request.mutable_status();
    for (const net::address& at : addresses()) {
      actors::member_connection connection{*context().actor_world().network, at};
      const wire::Response answer = ask(connection, request).value_or(wire::Response{});
      real_[at.to_string()] = actors::read_status(answer.status());
    }
  }

  [[nodiscard]] static std::string verdict(
      const actors::member_answers& now, const actors::member_answers& earlier) {
    const actors::cluster_health health = actors::judge_health(now, earlier, actors::stuck_after);
    std::string text = absl::StrCat("survives ", health.survives);
    const auto add = [&text](const char* kind, const std::vector<actors::health_finding>& all) {
      for (const actors::health_finding& f : all)
        absl::StrAppend(&text, kind, std::string{actors::name_of_issue(f.issue)}, " ", f.member);
    };
    add(", problem ", health.problems);
    add(", doubt ", health.doubts);
    add(", note ", health.notes);
    return text;
  }
  /// The members give these answers twice.
  [[nodiscard]] static std::string verdict(const actors::member_answers& given) {
    return verdict(given, given);
  }
  static void expect_sentence(const actors::member_answers& given, const std::string& words) {
    const actors::cluster_health health = actors::judge_health(given, given, actors::stuck_after);
    for (const actors::health_finding& f : health.problems)
      EXPECT_TRUE(contains(f.sentence, words));
  }

  actors::member_answers real_;
};

TEST_P(status_drill, status_names_a_lost_directory) {
  ASSERT_TRUE(victim().is_running());
  victim().replica().note_directory(true);
  EXPECT_TRUE(has_problem(addresses(), "directory_gone " + name(), "has lost its data directory"));
  victim().replica().note_directory(false);
  context().wait(second);  // a postponed write is repeated
  EXPECT_TRUE(is_healthy());
}

// Only the last three syncs together count.
TEST_P(status_drill, status_names_a_slow_disk) {
  context().wait(second);  // the writes of the set-up end
  victim().manner().sync_takes = 1'500 * millisecond;
  for (int syncs = 0; syncs < 3; ++syncs) {
    EXPECT_TRUE(is_healthy());
    ASSERT_TRUE(succeeds(number_.add_and_get(1)));
    context().wait(1'600 * millisecond);
  }
  EXPECT_TRUE(has_problem(addresses(), "slow_disk " + name(), "ms for a sync"));
}

TEST_P(status_drill, status_names_a_stalled_disk) {
  victim().manner().sync_takes = stall;
  ASSERT_TRUE(succeeds(number_.add_and_get(1)));
  EXPECT_TRUE(has_problem(addresses(), "takes_no_entries " + name(), "takes no entries"));
}

// A snapshot of the leader does not explain it, as long as the member fetches none.
TEST_P(status_drill, status_names_a_stalled_disk_after_a_snapshot) {
  victim().manner().sync_takes = stall;
  ASSERT_TRUE(succeeds(number_.add_and_get(1)));
  EXPECT_NE(ask_for_snapshot().index(), 0) << "a snapshot is taken";
  EXPECT_TRUE(has_problem(addresses(), "takes_no_entries " + name(), "takes no entries"));
}

TEST_P(status_drill, status_names_a_leader_that_commits_nothing) {
  victim().manner().sync_takes = member(2).manner().sync_takes = stall;
  static_cast<void>(number_.add_and_get(1));
  context().wait(100 * millisecond);
  EXPECT_TRUE(
      has_problem(addresses(), "not_committing " + leader().setup().name, "commits nothing"));
}

TEST_P(status_drill, status_names_a_silent_member_and_a_stranger_at_its_address) {
  const std::vector<net::address> others{leader().setup().listen, member(2).setup().listen};
  EXPECT_TRUE(has_problem(others, "silent " + name(), "The leader has just heard it"));
  victim().end(ending::killed);
  actors::replica_setup setup = setup_for("t4");
  setup.listen = victim().setup().listen;
  setup.no_new_cluster = true;
  start(setup);
  EXPECT_TRUE(has_problem(addresses(), "silent " + name(), "Another server runs there"));
  EXPECT_TRUE(has_problem({setup.listen}, "no_leader ", "t4 says: t4 has an empty data directory"));
}

// The log names the member that completed the majority.
TEST_P(status_drill, slow_requests_are_logged) {
  ASSERT_TRUE(succeeds(number_.add_and_get(1)));
  ASSERT_TRUE(succeeds(number_.get()));
  const extra_server& leader = this->leader();
  EXPECT_FALSE(contains(leader.log(), "slow ")) << "fast requests are not logged";
  member(2).end(ending::killed);
  set_delay(80 * millisecond);
  ASSERT_TRUE(succeeds(number_.add_and_get(1)));
  EXPECT_TRUE(logs(leader, "ms until " + name() + " completed the majority (local disk: "));
  ASSERT_TRUE(succeeds(number_.get()));
  EXPECT_TRUE(logs(leader, "ms until " + name() + " completed the majority."));
}

TEST_P(verdict_drill, changed_answers_of_a_follower_give_their_findings) {
  const std::string& name = member(1).setup().name;
  actors::member_answers given = real_;
  given["alias:1"] = given.at(key_of(1));
  EXPECT_EQ(verdict(given), "survives 1") << "a member with two addresses";
  given = real_;
  member_status& follower = *given.at(key_of(1));
  --follower.applied;
  EXPECT_EQ(verdict(given), "survives 0, problem not_applying " + name)
      << "a state that stays behind";
  expect_sentence(given, absl::StrCat("entry ", follower.applied, " of ", follower.commit, "."));
  actors::member_answers earlier = real_;
  earlier.erase(key_of(1));
  EXPECT_EQ(verdict(given, earlier), "survives 0, doubt not_applying " + name)
      << "the verdict after one answer of that member";
  follower.snapshot_in_progress = true;
  EXPECT_EQ(verdict(given), "survives 0, note catching_up " + name)
      << "a member that takes a snapshot";
  follower = *real_.at(key_of(1));
  follower.leader_id = 0;
  EXPECT_EQ(verdict(given), "survives 0, problem cut_off " + name) << "a member without a leader";
}

TEST_P(verdict_drill, changed_answers_of_the_leader_give_their_findings) {
  actors::member_answers given = real_;
  member_status& leader = *given.at(key_of(0));
  for (member_status::peer& entry : leader.members)
    if (entry.id == leader.id) entry.match = 0;
  EXPECT_EQ(verdict(given), "survives 1") << "a leader that does not report its own log";
  leader.members_change = true;
  EXPECT_EQ(verdict(given), "survives 0, note members_change ") << "a change of members";
  leader.members_change = false;
  const std::string& name = member(1).setup().name;
  for (member_status::peer& entry : leader.members)
    if (entry.name == name) entry.address.clear();
  given.erase(key_of(1));
  EXPECT_EQ(verdict(given), "survives 0, problem silent " + name) << "a member without an address";
  expect_sentence(given, "its address is not known");
}

INSTANTIATE_TEST_SUITE_P(seeds, status_drill, drill_seeds());
INSTANTIATE_TEST_SUITE_P(seeds, verdict_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::status_test
