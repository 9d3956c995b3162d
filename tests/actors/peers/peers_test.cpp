// SPDX-License-Identifier: Apache-2.0
// The connections between nodes, seen from one of them: what it sends, and when it dials.
#include "actors/peers/peers.hpp"

#include "actors/base/parse.hpp"
#include "sim/world/engine/process.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"

#include "instrumentation/planted.hpp"

#include <functional>
#include <string>
#include <utility>

#include "tests/actors/hearing_node.hpp"
#include "tests/actors/recording_network.hpp"

namespace atomix::actors {
namespace {

struct peers_test : testing::Test {
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  recording_network network;
  words heard;
  words log;
  net::connection_id newest_caller{1'000'000};
  peers_actor subject;

  peers_test() {
    world world;
    world.network = &network;
    world.log = [this](severity, const std::string& sentence) {
      log.push_back(sentence);
    };
    replica_setup setup;
    setup.name = "n1";
    setup.members = {{"n1", {"n1", 1}}, {"n2", {"n2", 1}}};
    const close_connection ignore = [](net::connection_id) {
    };
    subject = life.system().spawn(peers, world, setup, ignore, member_notes{});
    replica_refs actors;
    actors.node = life.system().spawn(hearing_node, &heard);
    tell(std::move(actors));
    tell(two_members());
  }
  ~peers_test() override {
    life.kill();
    subject = nullptr;
  }

  [[nodiscard]] static roster two_members() {
    roster roster = lone_roster("n1");
    roster.members = {{id_of("n1"), "n1", "n1:1"}, {id_of("n2"), "n2", "n2:1"}};
    return roster;
  }
  template <class Message>
  void tell(Message message) {
    caf::anon_send(subject, std::move(message));
    pass(1 * sim::millisecond);
  }
  void pass(sim::sim_duration time) { at.run_until(at.now() + time); }
  [[nodiscard]] net::connection_id newest() { return network.dialled["n2:1"].back(); }
  void open() { tell(connection_opened{newest(), "n2:1"}); }
  void close() { tell(connection_closed{newest(), absl::UnavailableError("broken")}); }
  void redial() {
    const auto before = newest();
    pass(3 * sim::second);
    ASSERT_NE(newest(), before) << "it dials again";
  }
  /// The types of all frames that were sent on a connection.
  [[nodiscard]] words sent(net::connection_id connection) {
    words types;
    for (const net::frame& f : network.sent[connection]) {
      const char* const other = f.type == net::frame_type::server_hello ? "members" : "raft";
      types.emplace_back(f.type == net::frame_type::peer_hello ? "hello" : other);
    }
    return types;
  }
  /// n2 calls on a new connection.
  void call(wire::PeerHello hello = {}) {
    hello.set_cluster("atomix");
    hello.set_name("n2");
    if (hello.program().empty()) hello.set_program("0.13.0");
    if (hello.uuid().empty()) hello.set_uuid("one");
    if (hello.from() == 0) hello.set_from(id_of("n2").value());
    hello.set_to(id_of("n1").value());
    newest_caller = newest_caller.next();
    tell(inbound_of(newest_caller, net::frame_type::peer_hello, hello));
  }
  [[nodiscard]] std::size_t dials() { return network.dialled["n2:1"].size(); }
  /// Whatever is dialled in that time is accepted and closed at once.
  void close_all_at_once(sim::sim_duration time, const std::function<void()>& besides) {
    for (const auto end = at.now() + time; at.now() < end; besides()) {
      const auto before = dials();
      pass(1 * sim::millisecond);
      if (dials() == before) continue;
      open();
      close();
    }
  }
  void send_something() {
    outbox out;
    out.messages.push_back({id_of("n2"), raft::heartbeat{}});
    tell(std::move(out));
  }
};

TEST_F(peers_test, a_second_connection_that_is_lost_does_not_hold_up_a_third) {
  open();
  wire::PeerHello deaf;
  deaf.set_hears_nothing(true);
  call(deaf);
  const std::size_t with_second = dials();
  ASSERT_EQ(with_second, 2U);
  pass(1 * sim::second);
  call(deaf);
  EXPECT_EQ(dials(), with_second) << "a handshake over a long link needs its time";
  pass(1 * sim::second);
  call(deaf);
  EXPECT_EQ(dials(), with_second + 1);
}

TEST_F(peers_test, nothing_is_sent_before_the_hello_on_any_connection) {
  send_something();
  EXPECT_EQ(sent(newest()), words{}) << "the connection is not open yet";
  open();
  send_something();
  EXPECT_EQ(sent(newest()), (words{"hello", "raft"}));
  close();
  redial();
  send_something();
  EXPECT_EQ(sent(newest()), words{});
  open();
  send_something();
  EXPECT_EQ(sent(newest()), (words{"hello", "raft"}));
}

TEST_F(peers_test, a_hello_asks_for_a_confirmation_as_0_13_expects) {
  open();
  EXPECT_TRUE(parse<wire::PeerHello>(network.sent[newest()].at(0)).value().confirms_hellos());
}

TEST_F(peers_test, a_member_before_0_13_is_refused_with_the_upgrade_step) {
  wire::PeerHello hello;
  hello.set_program("0.12.0");
  call(hello);
  ASSERT_EQ(network.sent[newest_caller].size(), 1U);
  EXPECT_EQ(
      parse<wire::Refusal>(network.sent[newest_caller].front()).value().message(),
      "node n2 runs a version before 0.13.0 (0.12.0): stop all members, start them with the new "
      "program, and run `atomix upgrade finish`");
}

TEST_F(peers_test, a_snapshot_that_hides_the_term_of_the_configuration_causes_no_hello) {
  open();
  roster now = two_members();
  now.mine.configured_term = term_t{3};
  tell(now);
  EXPECT_EQ(sent(newest()), (words{"hello", "hello"}));
  now.mine.configured_term = {};
  tell(now);
  EXPECT_EQ(sent(newest()), (words{"hello", "hello"}));
}

TEST_F(peers_test, an_unreachable_peer_is_reported_once) {
  open();
  close();
  EXPECT_EQ(heard, words{"lost"});
  for (int i = 0; i < 5; ++i) {
    redial();
    close();
  }
  EXPECT_EQ(heard, words{"lost"});
  redial();
  open();
  close();
  EXPECT_EQ(heard, (words{"lost", "lost"}));
}

// Such as a proxy with no server behind it.
TEST_F(peers_test, the_backoff_grows_if_connections_close_at_once) {
  open();
  close();
  close_all_at_once(10 * sim::second, [] {});
  EXPECT_GT(dials(), 10U);
  EXPECT_LT(dials(), 30U);
  EXPECT_EQ(log.size(), 1U) << "the same warning is logged once";
}

TEST_F(peers_test, a_stable_connection_resets_the_backoff) {
  open();
  close();
  close_all_at_once(10 * sim::second, [] {});
  redial();
  open();
  wire::ServerHello answer;
  answer.set_id(id_of("n2").value());
  answer.set_only_confirms(true);
  tell(inbound_of(newest(), net::frame_type::server_hello, answer));
  pass(2 * sim::second);
  const auto before = dials();
  close();
  pass(25 * sim::millisecond);
  EXPECT_EQ(dials(), before + 1);
  EXPECT_EQ(log.size(), 2U) << "the warning is logged again";
}

TEST_F(peers_test, a_caller_is_dialled_at_once) {
  for (int i = 0; i < 10; ++i) {
    close();
    redial();
  }
  close();
  const auto before = dials();
  call();
  EXPECT_EQ(dials(), before + 1);
}

TEST_F(peers_test, hellos_do_not_follow_each_other_without_a_pause) {
  open();
  close();
  close_all_at_once(10 * sim::second, [this] { call(); });
  EXPECT_LT(dials(), 100U);
}

// Lists may be older than the member that is there. Two that hold different ones would make n1
// repeat its hello forever.
TEST_F(peers_test, a_link_keeps_its_number_whatever_lists_say) {
  const net::connection_id link = newest();
  const auto report_members = [this, link](node_id speaker, node_id listed) {
    wire::ServerHello hello;
    hello.set_id(speaker.value());
    wire::Member& n2 = *hello.add_members();
    n2.set_id(listed.value());
    n2.set_name("n2");
    n2.set_address("n2:1");
    tell(inbound_of(link, net::frame_type::server_hello, hello));
  };
  open();
  for (const char* listed : {"n2", "an earlier n2", "new n2", "n2"})
    report_members(id_of("new n2"), id_of(listed));
  send_something();
  EXPECT_EQ(sent(link), (words{"hello", "raft"}));
}

wire::PeerHello hello_of_twin() {
  wire::PeerHello twin;
  twin.set_from(id_of("twin").value());
  twin.set_uuid("another");
  twin.set_address("elsewhere:1");
  twin.mutable_newcomer()->set_joins(true);
  return twin;
}

TEST_F(peers_test, a_newcomer_with_the_name_of_a_member_gets_a_link_of_its_own) {
  open();
  const net::connection_id to_member = newest();
  call(hello_of_twin());
  EXPECT_NE(newest(), to_member);
  tell(connection_closed{newest_caller, absl::UnavailableError("stopped")});
  send_something();
  EXPECT_EQ(sent(to_member), (words{"hello", "raft"}));
}

TEST_F(peers_test, the_planted_bug_that_gives_it_the_link_of_the_member_is_found) {
  open();
  const net::connection_id to_member = newest();
  plant(bug::link_follows_name);
  call(hello_of_twin());
  tell(connection_closed{newest_caller, absl::UnavailableError("stopped")});
  send_something();
  plant(bug::none);
  EXPECT_NE(sent(to_member), (words{"hello", "raft"}));
}

TEST_F(peers_test, a_copy_of_a_connected_member_is_refused) {
  wire::PeerHello member;
  member.set_uuid("one");
  member.set_address("n2:1");
  call(member);
  member.set_address("copy:1");
  call(member);
  ASSERT_EQ(log.size(), 1U);
  EXPECT_NE(log[0].find("n2 is still connected from n2:1"), std::string::npos) << log[0];
  close();
  redial();
  EXPECT_TRUE(network.dialled["copy:1"].empty());
}

// It cannot replace a member that counts as connected, and nothing else is sent to callers.
TEST_F(peers_test, the_connection_of_the_predecessor_of_a_newcomer_is_probed) {
  roster roster = two_members();
  roster.mine.cluster = "the cluster";
  tell(std::move(roster));
  wire::PeerHello member;
  member.set_uuid("one");
  member.set_cluster_uuid("the cluster");
  call(member);
  const net::connection_id old = newest_caller;
  EXPECT_EQ(sent(old), words{"members"}) << "only the confirmation of its hello";
  wire::PeerHello newcomer;
  newcomer.set_from(id_of("new n2").value());
  newcomer.set_uuid("another");
  newcomer.mutable_newcomer()->set_joins(true);
  call(newcomer);
  EXPECT_EQ(sent(old), (words{"members", "members"}));
}

// The core relies on what correct nodes send, and ends the process where that is broken.
TEST_F(peers_test, a_message_that_contradicts_itself_is_refused) {
  call();
  std::string bytes;
  net::append_raft_frame(
      bytes, raft::append_request{term_t{1}, {}, {}, {{{term_t{2}, index_t{1}}, {}, {}, {}}}});
  log.clear();
  tell(inbound_of(newest_caller, bytes));
  ASSERT_EQ(log.size(), 1U);
  EXPECT_NE(log[0].find("later term than its leader"), std::string::npos) << log[0];
}

}  // namespace
}  // namespace atomix::actors
