// SPDX-License-Identifier: Apache-2.0
// What a leader does step by step: what serves something is left alone, what is in vain is named.
#include "sim/service/invariants/redundant_traffic.hpp"

#include "tests/sim/findings_fixture.hpp"

namespace atomix::sim::redundant_traffic_test {
namespace {

struct redundant_traffic_test : findings_fixture {
  redundant_traffic watch{found};

  redundant_traffic_test() {
    watch.add_node(ada, "ada");
    watch.add_node(bob, "bob");
    step(raft::tick{}, {});
  }
  void step(const raft::input& in, const raft::effects& out) {
    raft::status now;
    now.self = ada;
    now.role = raft::role_name::leader;
    now.state.term = term_t{3};
    watch.stepped(now, in, out);
  }
  void beat() {
    raft::effects out;
    out.urgent.push_back({bob, raft::heartbeat{}});
    step(raft::tick{}, out);
  }
  void send_again() {
    raft::effects out;
    out.urgent.push_back({bob, raft::append_request{}});
    step(raft::received{bob, raft::heartbeat_reply{}}, out);
  }
  void append(std::size_t entries, std::size_t bytes_each) {
    raft::append_request append;
    raft::entry e;
    e.data = shared_bytes{std::string(bytes_each, 'x')};
    append.entries.assign(entries, e);
    raft::effects out;
    out.urgent.push_back({bob, append});
    step(raft::propose{}, out);
  }
  void write(raft::entry_kind kind, std::uint64_t time) {
    raft::effects out;
    raft::entry e;
    e.id = {term_t{3}, index_t{7}};
    e.kind = kind;
    e.time = log_time{time};
    out.save.entries.push_back(e);
    step(raft::tick{}, out);
  }
};

TEST_F(redundant_traffic_test, appends_that_carry_too_much) {
  watch.know_append_bytes(100);
  append(1, 5'000);
  append(3, 50);
  EXPECT_TRUE(found.empty()) << "the last one may be of any size";
  append(4, 50);
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found.all().front().property, "appends are bounded");
}

TEST_F(redundant_traffic_test, repetitions_come_once_in_a_heartbeat) {
  for (int i = 0; i < 3; ++i) {
    beat();
    send_again();
  }
  EXPECT_TRUE(found.empty());
  send_again();
  ASSERT_EQ(found.all().size(), 1U);
  EXPECT_EQ(found.all()[0].property, "redundant appends");
}

TEST_F(redundant_traffic_test, entries_lost_with_a_connection_are_resent_at_once) {
  beat();
  send_again();
  step(raft::peer_lost{bob}, {});
  send_again();
  EXPECT_TRUE(found.empty());
}

TEST_F(redundant_traffic_test, one_entry_advances_log_time_to_a_deadline) {
  write(raft::entry_kind::command, 50);
  step(raft::applied{index_t{6}, log_time{100}}, {});
  write(raft::entry_kind::time, 101);
  EXPECT_TRUE(found.empty());
  write(raft::entry_kind::time, 102);
  ASSERT_EQ(found.all().size(), 1U);
  EXPECT_EQ(found.all()[0].property, "time entries");
}

TEST_F(redundant_traffic_test, commands_advance_log_time_too) {
  step(raft::applied{index_t{6}, log_time{100}}, {});
  write(raft::entry_kind::command, 101);
  EXPECT_TRUE(found.empty());
  write(raft::entry_kind::time, 102);
  EXPECT_EQ(found.all().size(), 1U);
}

}  // namespace
}  // namespace atomix::sim::redundant_traffic_test
