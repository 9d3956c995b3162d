// SPDX-License-Identifier: Apache-2.0
// The time of log entries follows only the leader's clock.
#include "sim/service/history/log_time.hpp"

#include "tests/sim/findings_fixture.hpp"

namespace atomix::sim::log_time_test {
namespace {

/// The log ends at 100 ms with an entry of term 2. All clocks show the same.
struct leaders_time_test : findings_fixture {
  leaders_time watch{found};
  std::uint64_t shown_ms = 0;

  leaders_time_test() {
    watch.know_clocks([this](node_id) { return shown_ms; });
    for (const node_id id : {ada, bob}) {
      watch.add_node(id, id == ada ? "ada" : "bob");
      follow(id, 2, 100, raft::tick{});
    }
  }
  /// It leads `term`, and writes an entry of this time.
  void write(node_id id, std::uint64_t term, std::uint64_t time, bool commits = true) {
    raft::status now = status_of(id, term, time);
    if (commits) now.commit = now.last.index;
    now.role = raft::role_name::leader;
    raft::effects out;
    out.save.entries.push_back({now.last, raft::entry_kind::command, now.now, {}});
    watch.stepped(now, raft::tick{}, out);
  }
  /// Its log ends with an entry of `term` and of this time.
  void follow(node_id id, std::uint64_t term, std::uint64_t time, const raft::input& in) {
    watch.stepped(status_of(id, term, time), in, {});
  }
  static raft::input heartbeat(std::uint64_t term, std::uint64_t time) {
    return raft::received{ada, raft::heartbeat{term_t{term}, {}, 0, log_time{time}}};
  }

 private:
  static raft::status status_of(node_id id, std::uint64_t term, std::uint64_t time) {
    raft::status now;
    now.self = id;
    now.state.term = term_t{term};
    now.last = {now.state.term, index_t{1}};
    now.now = log_time{time};
    return now;
  }
};

TEST_F(leaders_time_test, goes_on_while_its_leader_sleeps) {
  shown_ms = 7'000;
  write(ada, 3, 100);
  shown_ms = 12'000;
  write(ada, 3, 5'100);
  EXPECT_TRUE(found.empty());
}

TEST_F(leaders_time_test, stands_still_in_a_long_wait_for_a_commit) {
  write(ada, 3, 100, false);
  shown_ms = 5'000;
  write(ada, 3, 100 + raft::commit_wait_ms_max, false);
  EXPECT_TRUE(found.empty());
  write(ada, 3, 5'100, false);
  EXPECT_EQ(found.all().size(), 1U);
}

TEST_F(leaders_time_test, is_never_ahead) {
  write(ada, 3, 100);
  write(ada, 3, 120);
  EXPECT_TRUE(found.empty()) << "ticks are counted whole";
  write(ada, 3, 121);
  ASSERT_EQ(found.all().size(), 1U);
  EXPECT_EQ(found.all()[0].property, "log time");
}

TEST_F(leaders_time_test, is_never_far_behind) {
  write(ada, 3, 100);
  shown_ms = 21;
  write(ada, 3, 100);
  EXPECT_EQ(found.all().size(), 1U);
}

TEST_F(leaders_time_test, stands_still_without_a_leader) {
  write(ada, 3, 100);
  follow(bob, 3, 100, raft::tick{});
  shown_ms = 60'000;
  write(bob, 4, 100);
  EXPECT_TRUE(found.empty());
  follow(ada, 4, 100, raft::tick{});
  write(ada, 5, 200);
  EXPECT_EQ(found.all().size(), 1U) << "nobody had counted that";
}

TEST_F(leaders_time_test, continues_from_the_time_that_the_next_leader_heard) {
  write(ada, 3, 100);
  shown_ms = 5'000;
  write(ada, 3, 5'100);
  follow(bob, 3, 100, heartbeat(3, 5'100));
  write(bob, 4, 5'100);
  EXPECT_TRUE(found.empty());
}

TEST_F(leaders_time_test, is_not_forgotten_by_the_next_leader) {
  write(ada, 3, 100);
  shown_ms = 5'000;
  write(ada, 3, 5'100);
  follow(bob, 3, 100, heartbeat(3, 5'100));
  write(bob, 4, 100);
  EXPECT_EQ(found.all().size(), 1U);
}

TEST_F(leaders_time_test, may_be_forgotten_with_a_restart) {
  write(ada, 3, 100);
  shown_ms = 5'000;
  write(ada, 3, 5'100);
  follow(bob, 3, 100, heartbeat(3, 5'100));
  watch.restarted(bob);
  follow(bob, 3, 100, raft::tick{});
  write(bob, 4, 100);
  EXPECT_TRUE(found.empty());
}

struct passing_time_test : testing::Test {
  passing_time watch{true};
  std::uint64_t index = 0;

  bool fits(std::uint64_t time, sim_time at, raft::entry_kind kind = raft::entry_kind::term_start) {
    return !watch.follow({{term_t{1}, index_t{++index}}, kind, log_time{time}, {}}, at);
  }
};

TEST_F(passing_time_test, never_goes_back) {
  EXPECT_TRUE(fits(1'000, 1 * second));
  EXPECT_TRUE(fits(1'000, 2 * second, raft::entry_kind::command));
  EXPECT_FALSE(fits(999, 3 * second, raft::entry_kind::command));
}

TEST_F(passing_time_test, never_runs_ahead_of_real_time) {
  EXPECT_TRUE(fits(7'000'000, 1 * second)) << "the log is older than the run";
  EXPECT_TRUE(fits(7'009'000, 10 * second));
  EXPECT_FALSE(fits(7'010'200, 10 * second));
}

}  // namespace
}  // namespace atomix::sim::log_time_test
