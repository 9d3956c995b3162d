// SPDX-License-Identifier: Apache-2.0
// The connections between nodes, seen from one of them: what is said on each, and who is lost.
#include "actors/peers/peers.hpp"

#include "sim/engine/process.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/actors/hearing_node.hpp"

namespace atomix::actors {
namespace {

/// Keeps what is sent on each connection, by the kinds of its frames.
class listening_network final : public net::transport {
 public:
  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler&) override {
    return local;
  }
  net::connection_id dial(const net::address& remote, net::connection_handler&) override {
    last_ = last_.next();
    dialled[remote.to_string()].push_back(last_);
    return last_;
  }
  void send(net::connection_id to, std::string frames) override {
    net::frame_parser parser;
    std::vector<net::frame> parsed;
    EXPECT_TRUE(parser.push(frames, parsed).ok());
    for (const net::frame& f : parsed)
      said[to].push_back(word_for(f.type));
  }
  void close(net::connection_id) override {}

  std::map<std::string, std::vector<net::connection_id>> dialled;
  std::map<net::connection_id, words> said;

 private:
  static std::string word_for(net::frame_type type) {
    if (type == net::frame_type::peer_hello) return "hello";
    return type == net::frame_type::server_hello ? "members" : "raft";
  }

  net::connection_id last_;
};

struct peers_test : testing::Test {
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  listening_network network;
  words heard;
  words log;
  peers_actor subject;

  peers_test() {
    world outside;
    outside.network = &network;
    outside.log = [this](severity, const std::string& sentence) {
      log.push_back(sentence);
    };
    replica_setup setup;
    setup.name = "n1";
    setup.members = {{"n1", {"n1", 1}}, {"n2", {"n2", 1}}};
    subject = life.system().spawn(
        peers,
        outside,
        setup,
        close_connection{[](net::connection_id) {
        }},
        member_notes{});
    replica_refs others;
    others.node = life.system().spawn(hearing_node, &heard);
    tell(std::move(others));
    tell(two_members());
  }
  ~peers_test() override {
    life.kill();
    subject = nullptr;
  }

  [[nodiscard]] static roster two_members() {
    roster known = lone_roster("n1");
    known.members = {{id_of("n1"), "n1", "n1:1"}, {id_of("n2"), "n2", "n2:1"}};
    return known;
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
  void greet() { greet_with({}); }
  void greet_with(wire::PeerHello hello) {
    hello.set_cluster("atomix");
    hello.set_name("n2");
    if (hello.from() == 0) hello.set_from(id_of("n2").value());
    hello.set_to(id_of("n1").value());
    std::string bytes;
    net::append_frame(bytes, net::frame_type::peer_hello, hello.SerializeAsString());
    net::frame_parser parser;
    ++greetings;
    inbound in{newest_caller(), {}};
    ASSERT_TRUE(parser.push(bytes, in.frames).ok());
    tell(std::move(in));
  }
  /// The connection of the newest greeting.
  [[nodiscard]] net::connection_id newest_caller() const {
    return net::connection_id{1'000'000 + greetings};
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
  std::uint64_t greetings = 0;
  void send_something() {
    outbox out;
    out.messages.push_back({id_of("n2"), raft::heartbeat{}});
    tell(std::move(out));
  }
};

TEST_F(peers_test, nothing_is_said_before_the_hello_on_any_connection) {
  send_something();
  EXPECT_EQ(network.said[newest()], words{}) << "nobody is there yet";
  open();
  send_something();
  EXPECT_EQ(network.said[newest()], (words{"hello", "raft"}));
  close();
  redial();
  send_something();
  EXPECT_EQ(network.said[newest()], words{});
  open();
  send_something();
  EXPECT_EQ(network.said[newest()], (words{"hello", "raft"}));
}

TEST_F(peers_test, who_cannot_be_reached_is_lost_once) {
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
TEST_F(peers_test, who_closes_at_once_is_dialled_ever_less_often) {
  open();
  close();
  close_all_at_once(10 * sim::second, [] {});
  EXPECT_GT(dials(), 10U);
  EXPECT_LT(dials(), 30U);
  EXPECT_EQ(log.size(), 1U) << "the same trouble is told once";
}

TEST_F(peers_test, a_connection_that_stood_is_dialled_again_soon) {
  open();
  close();
  close_all_at_once(10 * sim::second, [] {});
  redial();
  open();
  pass(2 * sim::second);
  const auto before = dials();
  close();
  pass(25 * sim::millisecond);
  EXPECT_EQ(dials(), before + 1);
  EXPECT_EQ(log.size(), 2U) << "it is news again";
}

TEST_F(peers_test, who_greets_is_dialled_at_once) {
  for (int i = 0; i < 10; ++i) {
    close();
    redial();
  }
  close();
  const auto before = dials();
  greet();
  EXPECT_EQ(dials(), before + 1);
}

TEST_F(peers_test, greetings_do_not_follow_each_other_without_a_pause) {
  open();
  close();
  close_all_at_once(10 * sim::second, [this] { greet(); });
  EXPECT_LT(dials(), 100U);
}

// Lists may be older than the member that is there. Two that hold different ones would make n1
// introduce itself without end.
TEST_F(peers_test, a_link_keeps_its_number_whatever_lists_say) {
  const net::connection_id link = newest();
  const auto name_members = [this, link](node_id speaker, node_id listed) {
    wire::ServerHello hello;
    hello.set_id(speaker.value());
    wire::Member& n2 = *hello.add_members();
    n2.set_id(listed.value());
    n2.set_name("n2");
    n2.set_address("n2:1");
    std::string bytes;
    net::append_frame(bytes, net::frame_type::server_hello, hello.SerializeAsString());
    net::frame_parser parser;
    inbound in{link, {}};
    ASSERT_TRUE(parser.push(bytes, in.frames).ok());
    tell(std::move(in));
  };
  open();
  for (const char* listed : {"n2", "an earlier n2", "new n2", "n2"})
    name_members(id_of("new n2"), id_of(listed));
  send_something();
  EXPECT_EQ(network.said[link], (words{"hello", "raft"}));
}

TEST_F(peers_test, a_newcomer_with_the_name_of_a_member_gets_a_link_of_its_own) {
  open();
  const net::connection_id to_member = newest();
  wire::PeerHello twin;
  twin.set_from(id_of("twin").value());
  twin.set_uuid("another");
  twin.set_address("elsewhere:1");
  twin.mutable_newcomer()->set_joins(true);
  greet_with(twin);
  EXPECT_NE(newest(), to_member);
  tell(connection_closed{newest_caller(), absl::UnavailableError("stopped")});
  send_something();
  EXPECT_EQ(network.said[to_member], (words{"hello", "raft"}));
}

TEST_F(peers_test, a_copy_of_a_connected_member_is_refused) {
  wire::PeerHello member;
  member.set_uuid("one");
  member.set_address("n2:1");
  greet_with(member);
  member.set_address("copy:1");
  greet_with(member);
  ASSERT_EQ(log.size(), 1U);
  EXPECT_NE(log[0].find("n2 is still connected from n2:1"), std::string::npos) << log[0];
  close();
  redial();
  EXPECT_TRUE(network.dialled["copy:1"].empty());
}

// It cannot take that place as long as its predecessor counts as connected, and nothing else is
// said on that connection.
TEST_F(peers_test, a_newcomer_makes_the_connection_of_its_predecessor_be_used) {
  roster known = two_members();
  known.mine.cluster = "the cluster";
  tell(std::move(known));
  wire::PeerHello member;
  member.set_uuid("one");
  member.set_cluster_uuid("the cluster");
  greet_with(member);
  const net::connection_id old = newest_caller();
  EXPECT_EQ(network.said[old], words{});
  wire::PeerHello newcomer;
  newcomer.set_from(id_of("new n2").value());
  newcomer.set_uuid("another");
  newcomer.mutable_newcomer()->set_joins(true);
  greet_with(newcomer);
  EXPECT_EQ(network.said[old], words{"members"});
}

// The core relies on what correct nodes send, and ends the process where that is broken.
TEST_F(peers_test, a_message_that_contradicts_itself_is_refused) {
  greet();
  std::string bytes;
  net::append_raft_frame(
      bytes, raft::append_request{term_t{1}, {}, {}, {{{term_t{2}, index_t{1}}, {}, {}, {}}}});
  net::frame_parser parser;
  inbound in{newest_caller(), {}};
  ASSERT_TRUE(parser.push(bytes, in.frames).ok());
  log.clear();
  tell(std::move(in));
  ASSERT_EQ(log.size(), 1U);
  EXPECT_NE(log[0].find("later term than its leader"), std::string::npos) << log[0];
}

}  // namespace
}  // namespace atomix::actors
