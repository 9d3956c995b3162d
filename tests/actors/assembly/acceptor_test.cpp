// SPDX-License-Identifier: Apache-2.0
// How long a server waits for connections to say hello, and for how many, on a clock that the test
// drives.
#include "actors/assembly/acceptor.hpp"

#include "sim/world/engine/process.hpp"

#include "net/wire.pb.h"

#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

/// Records the closed connections and their reasons.
class entrance final : public net::transport {
 public:
  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler&) override {
    return local;
  }
  net::connection_id dial(const net::address&, net::connection_handler&) override { return {}; }
  void send(net::connection_id to, std::string frames) override {
    net::frame_parser parser;
    std::vector<net::frame> parsed;
    EXPECT_TRUE(parser.push(frames, parsed).ok());
    for (const net::frame& f : parsed) {
      wire::Refusal said;
      EXPECT_TRUE(said.ParseFromString(std::string(f.payload.view())));
      refusals[to] = said.message();
    }
  }
  void close(net::connection_id connection) override { closed.insert(connection); }
  void pause_accepting() override { is_paused = true; }
  void resume_accepting() override { is_paused = false; }
  [[nodiscard]] std::chrono::milliseconds time_held_back(net::connection_id) const override {
    return held_back;
  }

  std::chrono::milliseconds held_back{0};
  std::map<net::connection_id, std::string> refusals;
  std::set<net::connection_id> closed;
  bool is_paused = false;
};

struct acceptor_test : testing::Test {
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  entrance network;
  std::vector<std::string> log;
  std::unique_ptr<acceptor> subject = std::make_unique<acceptor>(
      life.system(),
      peers_actor{},
      gateway_actor{},
      outside(),
      acceptor_limits{.awaiting_hello_max = 3, .hello_timeout = std::chrono::seconds{5}});

  ~acceptor_test() override {
    life.kill();
    subject.reset();
  }
  world outside() {
    world w;
    w.network = &network;
    w.log = [this](severity, const std::string& sentence) {
      log.push_back(sentence);
    };
    return w;
  }
  void pass(sim::sim_duration time) { at.run_until(at.now() + time); }
  void come(std::uint64_t number) { subject->opened(net::connection_id{number}, "10.0.0.7:1234"); }
  void say(std::uint64_t number, net::frame_type type) {
    std::string bytes;
    net::append_frame(bytes, type, "");
    net::frame_parser parser;
    std::vector<net::frame> frames;
    EXPECT_TRUE(parser.push(bytes, frames).ok());
    subject->received(net::connection_id{number}, std::move(frames));
  }
  void say_hello(std::uint64_t number) { say(number, net::frame_type::client_hello); }
  [[nodiscard]] bool is_closed(std::uint64_t number) const {
    return network.closed.contains(net::connection_id{number});
  }
};

TEST_F(acceptor_test, each_has_the_same_time_for_its_hello_however_many_there_are) {
  come(1);
  pass(4 * sim::second);
  come(2);
  come(3);
  pass(999 * sim::millisecond);
  EXPECT_TRUE(network.closed.empty());
  pass(2 * sim::millisecond);
  EXPECT_TRUE(is_closed(1));
  EXPECT_FALSE(is_closed(2) || is_closed(3));
  pass(4 * sim::second);
  EXPECT_TRUE(is_closed(2) && is_closed(3));
}

TEST_F(acceptor_test, the_wait_for_a_handshake_does_not_count_against_a_connection) {
  come(1);
  network.held_back = std::chrono::seconds{4};
  pass(8'999 * sim::millisecond);
  EXPECT_FALSE(is_closed(1));
  pass(2 * sim::millisecond);
  EXPECT_TRUE(is_closed(1));
}

TEST_F(acceptor_test, the_silent_are_told_why_they_are_turned_away) {
  come(1);
  pass(6 * sim::second);
  EXPECT_EQ(network.refusals[net::connection_id{1}], "no hello came within 5000 ms");
  ASSERT_EQ(log.size(), 1U);
  EXPECT_TRUE(absl::StrContains(log[0], "10.0.0.7:1234: no hello came")) << log[0];
}

TEST_F(acceptor_test, no_more_are_accepted_until_a_stranger_has_spoken_or_left) {
  come(1);
  come(2);
  EXPECT_FALSE(network.is_paused);
  come(3);
  EXPECT_TRUE(network.is_paused);
  say_hello(2);
  EXPECT_FALSE(network.is_paused);
  come(4);
  EXPECT_TRUE(network.is_paused);
  subject->closed(net::connection_id{1}, absl::UnavailableError("left"));
  EXPECT_FALSE(network.is_paused);
  come(5);
  EXPECT_TRUE(network.is_paused);
  pass(6 * sim::second);
  EXPECT_FALSE(network.is_paused) << "they said nothing for too long";
  EXPECT_TRUE(is_closed(3) && is_closed(4) && is_closed(5));
}

TEST_F(acceptor_test, a_client_may_be_silent_after_its_hello) {
  for (std::uint64_t client = 1; client <= 10; ++client) {
    come(client);
    say_hello(client);
  }
  pass(60 * sim::second);
  EXPECT_TRUE(network.closed.empty());
  EXPECT_FALSE(network.is_paused);
}

TEST_F(acceptor_test, a_server_that_stops_turns_all_strangers_away) {
  for (std::uint64_t stranger = 1; stranger <= 3; ++stranger)
    come(stranger);
  subject->shut();
  EXPECT_EQ(network.closed.size(), 3U);
  EXPECT_FALSE(network.is_paused);
  come(4);
  EXPECT_TRUE(is_closed(4));
}

}  // namespace
}  // namespace atomix::actors
