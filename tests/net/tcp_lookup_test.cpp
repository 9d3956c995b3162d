// SPDX-License-Identifier: Apache-2.0
// Names, with a resolver that the test controls.
#include "net/tcp/tcp_lookup.hpp"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <netdb.h>

#include <condition_variable>
#include <cstring>
#include <map>
#include <mutex>
#include <string_view>

#include "tests/net/udp_fixture.hpp"

namespace {

/// Answers for names that end in ".test" (RFC 2606 keeps them for that).
struct name_server {
  std::mutex mutex;
  std::condition_variable changed;
  std::map<std::string, std::string> hosts;
  std::map<std::string, int> questions;
  bool is_silent = false;  // to questions for "slow.test"
  int waiting = 0;

  std::string answer(const std::string& name) {
    std::unique_lock lock{mutex};
    ++questions[name];
    if (name == "slow.test") {
      ++waiting;
      changed.notify_all();
      changed.wait(lock, [this] { return !is_silent; });
      --waiting;
      changed.notify_all();
    }
    return hosts[name];
  }
};

name_server& names() {
  static auto* const only = new name_server;  // threads may ask until the process ends
  return *only;
}

}  // namespace

// Stands in front of the C library's.
extern "C" int getaddrinfo(
    const char* name, const char* service, const addrinfo* hints, addrinfo** result) {
  using resolver = int (*)(const char*, const char*, const addrinfo*, addrinfo**);
  static const auto real = reinterpret_cast<resolver>(::dlsym(RTLD_NEXT, "getaddrinfo"));
  if (name == nullptr || !std::string_view{name}.ends_with(".test"))
    return real(name, service, hints, result);
  const std::string address = names().answer(name);
  if (address == "no answer") return EAI_AGAIN;
  if (address == "no such name") return EAI_NONAME;
  return real(address.c_str(), service, hints, result);
}

namespace atomix::net {
namespace {

class TcpLookup : public Tcp {
 protected:
  void SetUp() override {
    const std::lock_guard lock{names().mutex};
    names().hosts = {{"slow.test", "127.0.0.1"}, {"fast.test", "127.0.0.1"}};
    names().questions.clear();
    names().is_silent = true;
  }
  void TearDown() override { answer_slow_ones(); }

  static void answer_slow_ones() {
    std::unique_lock lock{names().mutex};
    names().is_silent = false;
    names().changed.notify_all();
    names().changed.wait(lock, [] { return names().waiting == 0; });
  }
  static void await_question_for_slow_one() {
    std::unique_lock lock{names().mutex};
    names().changed.wait(lock, [] { return names().waiting > 0; });
  }
};

TEST_F(TcpLookup, ASlowNameHoldsUpNoOther) {
  const auto bound = listen();
  const auto slow = dial({"slow.test", bound.port});
  await_question_for_slow_one();
  expect_echo({"fast.test", bound.port});
  EXPECT_EQ(client.opened_at.size(), 1U);
  answer_slow_ones();
  ASSERT_TRUE(run_until([&] { return client.opened_at.size() == 2; }));
  EXPECT_EQ(client.opened_at.back(), slow);
}

TEST_F(TcpLookup, DatagramsWaitForASlowNameWhichIsLookedUpOnce) {
  const auto udp = make_udp_transport(loop);
  mailbox own{*udp, {"127.0.0.1", 0}};
  const std::uint16_t port = own.port->local().port;
  own.port->send({"slow.test", port}, "waits");
  await_question_for_slow_one();
  own.port->send({"fast.test", port}, "overtakes");
  ASSERT_TRUE(run_until([&] { return own.received.size() == 1; }));
  answer_slow_ones();
  ASSERT_TRUE(run_until([&] { return own.received.size() == 2; }));
  own.port->send({"slow.test", port}, "is known");
  ASSERT_TRUE(run_until([&] { return own.received.size() == 3; }));
  EXPECT_EQ(own.received, (std::vector<std::string>{"overtakes", "waits", "is known"}));
  const std::lock_guard lock{names().mutex};
  EXPECT_EQ(names().questions["slow.test"], 1);
}

TEST_F(TcpLookup, NothingWaitsForASlowNameAtTheEnd) {
  auto brief = std::make_unique<asio::io_context>(1);
  auto transport = make_tcp_transport(*brief);
  (void)transport->dial({"slow.test", 1}, client);
  await_question_for_slow_one();
  transport.reset();
  brief->run();
  brief.reset();
  const std::lock_guard lock{names().mutex};
  EXPECT_EQ(names().waiting, 1);
}

TEST_F(TcpLookup, DialsOfOneNameShareALookUp) {
  const auto bound = listen();
  for (int i = 0; i < 20; ++i)
    dial({"slow.test", bound.port});
  await_question_for_slow_one();
  answer_slow_ones();
  ASSERT_TRUE(run_until([&] { return client.opened_at.size() == 20; }));
  EXPECT_EQ(names().questions["slow.test"], 1);
}

TEST_F(TcpLookup, ANameIsLookedUpAgainAtEachDial) {
  const auto bound = listen();
  names().hosts["moved.test"] = "127.0.0.9";  // nobody listens there
  expect_closed(dial({"moved.test", bound.port}), absl::StatusCode::kUnavailable, "refused");
  names().hosts["moved.test"] = "127.0.0.1";
  expect_echo({"moved.test", bound.port});
}

// With some lines of nsswitch.conf, an outage of the DNS looks like a name that does not exist.
TEST_F(TcpLookup, TheLastAnswerCountsWhileNoNameServerAnswers) {
  const auto bound = listen();
  for (const char* const answer : {"no such name", "no answer"}) {
    names().hosts["known.test"] = answer;
    expect_closed(dial({"known.test", bound.port}), absl::StatusCode::kUnavailable, "looked up");
  }
  for (const char* const answer : {"127.0.0.1", "no answer", "no such name", "no answer"}) {
    names().hosts["known.test"] = answer;
    expect_echo({"known.test", bound.port});
  }
}

TEST_F(TcpLookup, TheLastAnswerCountsWhileTheNameServerHangs) {
  const auto bound = listen();
  answer_slow_ones();
  expect_echo({"slow.test", bound.port});
  names().is_silent = true;
  expect_echo({"slow.test", bound.port});
}

TEST_F(TcpLookup, KnowsNamesThatOnlyThisMachineCanUse) {
  names().hosts["debian.test"] = "127.0.1.1";
  names().hosts["elsewhere.test"] = "192.0.2.1";
  EXPECT_TRUE(is_name_of_loopback("debian.test"));
  EXPECT_FALSE(is_name_of_loopback("elsewhere.test"));
  EXPECT_FALSE(is_name_of_loopback("unknown.invalid"));
  EXPECT_FALSE(is_name_of_loopback("localhost")) << "whoever writes that knows";
  EXPECT_FALSE(is_name_of_loopback("127.0.0.1"));
  EXPECT_TRUE(is_loopback("::ffff:127.0.0.1"));
  EXPECT_FALSE(is_loopback("::ffff:192.0.2.1"));
}

}  // namespace
}  // namespace atomix::net
