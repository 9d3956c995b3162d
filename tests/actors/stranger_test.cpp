// SPDX-License-Identifier: Apache-2.0
// Strangers at the port of a server: other protocols, damaged bytes, clients that break the rules.
#include "actors/assembly/replica_actors.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"
#include "resources/session.pb.h"

#include <asio/read.hpp>
#include <asio/write.hpp>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <deque>

#include "tests/actors/running_cluster.hpp"

namespace atomix::stranger_test {
namespace {

/// A socket that says what it likes.
class stranger {
 public:
  explicit stranger(std::uint16_t port) : socket_(loop_) {
    socket_.connect({asio::ip::address_v4::loopback(), port});
    const timeval timeout{10, 0};
    setsockopt(socket_.native_handle(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  }
  void say(const std::string& bytes) {
    std::error_code ignored;  // it may have been hung up on already
    asio::write(socket_, asio::buffer(bytes), ignored);
  }
  void say_frame(net::frame_type type, const std::string& payload) {
    std::string bytes;
    net::append_frame(bytes, type, payload);
    say(bytes);
  }
  template <class Message>
  void say(net::frame_type type, const Message& message) {
    say_frame(type, message.SerializeAsString());
  }
  void say_hello() {
    wire::ClientHello hello;
    hello.set_hears_denials(true);
    say(net::frame_type::client_hello, hello);
  }
  /// The next frame; nothing at the end of the connection, or when the timeout expires.
  std::optional<net::frame> hear() {
    while (heard_.empty()) {
      std::array<char, 4096> buffer{};
      const auto size = recv(socket_.native_handle(), buffer.data(), buffer.size(), 0);
      if (size <= 0) {
        gone_ = size == 0 || errno != EAGAIN;
        return std::nullopt;
      }
      const auto ok = parser_.push({buffer.data(), static_cast<std::size_t>(size)}, heard_);
      EXPECT_TRUE(ok.ok()) << ok;
    }
    auto first = heard_.front();
    heard_.erase(heard_.begin());
    return first;
  }
  /// What a server says before it hangs up.
  std::string refusal() {
    while (const auto f = hear()) {
      if (f->type != net::frame_type::refusal) continue;
      wire::Refusal r;
      EXPECT_TRUE(r.ParseFromString(std::string(f->payload.view())));
      EXPECT_FALSE(hear().has_value());
      return r.message();
    }
    return "";
  }
  bool is_hung_up_on() {
    while (hear()) {
    }
    return gone_;
  }

 private:
  asio::io_context loop_;
  asio::ip::tcp::socket socket_;
  net::frame_parser parser_;
  std::vector<net::frame> heard_;
  bool gone_ = false;
};

class strangers : public testing::Test {
 protected:
  void SetUp() override { server.start_all(); }
  void TearDown() override {
    const auto c = server.connect();
    EXPECT_EQ(*await(c.get<counter>("alive").increment_and_get()), 1) << "the server is hurt";
  }
  static std::string has(const std::string& text, const std::string& part) {
    return text.contains(part) ? "" : absl::StrCat("'", part, "' not in '", text, "'");
  }
  running_cluster server{1};
};

TEST_F(strangers, other_protocols_are_named_in_the_log) {
  stranger browser{server.port(0)};
  browser.say("GET / HTTP/1.1\r\nHost: here\r\n\r\n");
  EXPECT_TRUE(browser.is_hung_up_on());
  EXPECT_TRUE(server.said("speaks HTTP"));
}

TEST_F(strangers, damaged_frames_end_the_connection) {
  std::string bytes;
  net::append_frame(bytes, net::frame_type::client_hello, "hello");
  bytes.back() ^= 1;
  stranger noise{server.port(0)};
  noise.say(bytes);
  EXPECT_TRUE(noise.is_hung_up_on());
  EXPECT_TRUE(server.said("checksum"));

  stranger later{server.port(0)};
  later.say_hello();
  ASSERT_TRUE(later.hear().has_value());
  later.say(bytes);
  EXPECT_TRUE(later.is_hung_up_on());
}

TEST_F(strangers, a_hello_comes_first) {
  stranger rude{server.port(0)};
  rude.say(net::frame_type::requests, wire::RequestBatch{});
  EXPECT_EQ(has(rude.refusal(), "a hello must come first"), "");
}

// As after a restart: nobody is refused while its hello is on its way.
TEST_F(strangers, simultaneous_clients_are_all_answered) {
  std::deque<stranger> clients;
  for (int i = 0; i < 400; ++i)
    clients.emplace_back(server.port(0));
  for (stranger& client : clients)
    client.say_hello();
  for (stranger& client : clients)
    ASSERT_TRUE(client.hear().has_value());
}

TEST_F(strangers, a_hello_is_small) {
  stranger s{server.port(0)};
  s.say_frame(net::frame_type::client_hello, std::string(100'000, 'x'));
  EXPECT_TRUE(s.is_hung_up_on());
  EXPECT_TRUE(server.said("more than the limit of 16384"));
}

TEST_F(strangers, garbage_in_good_frames_is_refused) {
  for (const auto type : {net::frame_type::client_hello, net::frame_type::peer_hello}) {
    stranger s{server.port(0)};
    s.say_frame(type, "\xff\xff\xff garbage");
    EXPECT_EQ(has(s.refusal(), "malformed hello"), "");
  }
  stranger s{server.port(0)};
  s.say_hello();
  s.say_frame(net::frame_type::requests, "\xff\xff\xff garbage");
  EXPECT_EQ(has(s.refusal(), "malformed requests"), "");
}

TEST_F(strangers, nodes_of_another_cluster_are_refused) {
  wire::PeerHello hello;
  hello.set_cluster("moon");
  hello.set_name("n7");
  stranger s{server.port(0)};
  s.say(net::frame_type::peer_hello, hello);
  EXPECT_EQ(has(s.refusal(), "belongs to cluster 'moon'"), "");
  hello.set_cluster("atomix");
  stranger old{server.port(0)};
  old.say(net::frame_type::peer_hello, hello);
  EXPECT_EQ(has(old.refusal(), "n7 runs a version before 0.13.0: stop all members"), "");
  hello.set_program("0.13.0");
  stranger nameless{server.port(0)};
  nameless.say(net::frame_type::peer_hello, hello);
  EXPECT_EQ(has(nameless.refusal(), "it has no UUID"), "");
  hello.set_uuid("7");
  hello.set_from(7);
  hello.set_to_name("n9");
  stranger lost{server.port(0)};
  lost.say(net::frame_type::peer_hello, hello);
  EXPECT_EQ(has(lost.refusal(), "n7 looks for n9 here"), "");
  hello.set_to_name("n1");
  hello.set_cluster_uuid("another one");
  hello.set_certain(true);
  stranger foreign{server.port(0)};
  foreign.say(net::frame_type::peer_hello, hello);
  EXPECT_EQ(has(foreign.refusal(), "n7 belongs to another cluster, with other data"), "");
}

TEST_F(strangers, names_stay_on_their_line_of_the_log) {
  wire::PeerHello hello;
  hello.set_cluster("moon\nerror: all is lost");
  hello.set_name(std::string(10'000, 'n'));
  stranger s{server.port(0)};
  s.say(net::frame_type::peer_hello, hello);
  EXPECT_EQ(has(s.refusal(), "belongs to cluster 'moon\\x0aerror: all is lost'"), "");
  for (const std::string& line : server.sentences.all()) {
    EXPECT_EQ(line.find('\n'), std::string::npos) << line;
    EXPECT_LT(line.size(), 1'000U);
  }
}

TEST_F(strangers, questions_for_the_status_are_counted) {
  wire::RequestBatch batch;
  const auto ask = [&](int times) {
    batch.Clear();
    for (int i = 0; i < times; ++i)
      batch.add_requests()->mutable_status();
  };
  stranger s{server.port(0)};
  s.say_hello();
  ask(1'000);
  s.say(net::frame_type::requests, batch);
  for (int answers = 0; answers < 1'000;) {
    const auto f = s.hear();
    ASSERT_TRUE(f.has_value());
    if (f->type != net::frame_type::responses) continue;
    wire::ResponseBatch some;
    ASSERT_TRUE(some.ParseFromString(std::string(f->payload.view())));
    answers += some.responses_size();
  }
  ask(100'000);
  s.say(net::frame_type::requests, batch);
  EXPECT_EQ(has(s.refusal(), "questions for the status"), "");
}

TEST_F(strangers, a_frame_of_millions_of_requests_is_refused) {
  std::string bytes;
  std::string pings;
  for (int i = 0; i < 3'000'000; ++i)
    pings += std::string{"\x0a\x02\x42\x00", 4};
  net::append_frame(bytes, net::frame_type::requests, pings);
  stranger s{server.port(0)};
  s.say_hello();
  s.say(bytes);
  EXPECT_EQ(has(s.refusal(), "too much at once on one connection: requests"), "");
}

TEST_F(strangers, a_batch_of_faults_is_refused_once) {
  stranger s{server.port(0)};
  s.say_hello();
  wire::RequestBatch batch;
  for (int i = 0; i < 100; ++i)
    batch.add_requests();
  s.say(net::frame_type::requests, batch);
  EXPECT_EQ(has(s.refusal(), "newer version"), "");
  const auto said = server.sentences.all();
  EXPECT_EQ(
      std::count_if(
          said.begin(), said.end(), [](const auto& one) { return one.contains("newer version"); }),
      1);
}

TEST_F(strangers, commands_without_a_session_and_absurd_numbers_do_no_harm) {
  (void)server.connect();  // waits for the leader
  stranger s{server.port(0)};
  s.say_hello();
  wire::RequestBatch batch;
  constexpr auto huge = ~std::uint64_t{0};
  auto* command = batch.add_requests()->mutable_command();
  command->set_session(77);
  command->set_sequence(1);
  command->set_entry("no entry at all");
  auto* attach = batch.add_requests()->mutable_attach();
  attach->set_session(huge);
  attach->set_next_sequence(huge);
  attach->set_events_seen(huge);
  command = batch.add_requests()->mutable_command();
  command->set_session(huge);
  command->set_sequence(huge);
  command->set_entry("garbage for the log");
  auto* query = batch.add_requests()->mutable_query();
  query->set_session(huge);
  query->set_id(huge);
  query->set_seen_index(huge);
  query->set_after_sequence(huge);
  query->set_consistency(wire::SEQUENTIAL);
  log::KeepAlive keep;
  log::Entry entry;
  entry.mutable_keep_alive()->set_session(huge);
  entry.mutable_keep_alive()->set_replies_seen(huge);
  auto* alive = batch.add_requests()->mutable_keep_alive();
  alive->set_session(huge);
  alive->set_entry(entry.SerializeAsString());
  s.say(net::frame_type::requests, batch);
  bool gone = false;
  while (!gone) {
    const auto f = s.hear();
    ASSERT_TRUE(f.has_value());
    if (f->type != net::frame_type::responses) continue;
    wire::ResponseBatch answers;
    ASSERT_TRUE(answers.ParseFromString(std::string(f->payload.view())));
    for (const auto& a : answers.responses())
      gone = gone || a.session_gone().session() == huge;
  }
}

TEST_F(strangers, a_flood_is_cut_off_with_a_word) {
  (void)server.connect();
  stranger s{server.port(0)};
  s.say_hello();
  // Queries that wait for an index which never comes.
  wire::RequestBatch batch;
  std::string what(64U << 10U, 'x');
  log::Query query;
  query.set_resource("r");
  query.set_type("counter");
  query.set_operation(what);
  for (std::uint64_t i = 1; i <= 3'000; ++i) {
    auto* q = batch.add_requests()->mutable_query();
    q->set_id(i);
    q->set_consistency(wire::SEQUENTIAL);
    q->set_seen_index(~std::uint64_t{0});
    q->set_query(query.SerializeAsString());
    if (i % 100 != 0) continue;
    s.say(net::frame_type::requests, batch);
    batch.Clear();
  }
  EXPECT_EQ(has(s.refusal(), "too much at once"), "");
  EXPECT_TRUE(server.said("queries without an answer"));
}

TEST_F(strangers, a_request_that_is_too_large_is_refused) {
  (void)server.connect();
  stranger s{server.port(0)};
  s.say_hello();
  wire::RequestBatch batch;
  batch.add_requests()->mutable_open_session()->set_token(std::string(1'000, 't'));
  s.say(net::frame_type::requests, batch);
  EXPECT_EQ(has(s.refusal(), "exceeds the limit of 64"), "");
}

}  // namespace
}  // namespace atomix::stranger_test
