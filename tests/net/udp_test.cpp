// SPDX-License-Identifier: Apache-2.0
#include "raft/base/forks.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include "tests/net/udp_fixture.hpp"

namespace atomix::net {
namespace {

class Udp : public Tcp {  // NOLINT(readability-identifier-naming): a test suite
 protected:
  std::unique_ptr<datagram_transport> udp = make_udp_transport(loop);
};

TEST_F(Udp, AnAnswerGoesToTheSource) {
  mailbox asking{*udp, {"127.0.0.1", 0}};
  mailbox answering{*udp, {"localhost", 0}};
  const std::vector<std::string> sent{"", std::string(65'507, 'x')};
  for (const std::string& each : sent)
    asking.port->send(answering.port->local(), each);
  ASSERT_TRUE(run_until([&] { return answering.received.size() == 2; }));
  EXPECT_EQ(answering.received, sent);
  EXPECT_EQ(answering.senders.back(), asking.port->local());
  answering.port->send(answering.senders.back(), "yes");
  ASSERT_TRUE(run_until([&] { return !asking.received.empty(); }));
  EXPECT_EQ(asking.received.front(), "yes");
}

TEST_F(Udp, APortIsInUseUntilItIsDestroyed) {
  mailbox first{*udp, {"127.0.0.1", 0}};
  const address taken = first.port->local();
  EXPECT_TRUE(absl::IsAlreadyExists(udp->bind(taken, nullptr).status()));
  first.port->send(taken, "unread");
  first.port.reset();
  mailbox second{*udp, taken};
  second.port->send(taken, "new");
  ASSERT_TRUE(run_until([&] { return !second.received.empty(); }));
  EXPECT_EQ(second.received, std::vector<std::string>{"new"});
  EXPECT_TRUE(first.received.empty());
}

TEST_F(Udp, AReceiverMayDestroyItsPort) {
  std::unique_ptr<datagram_port> port;
  port = *udp->bind({"127.0.0.1", 0}, [&](const address&, const std::string&) { port.reset(); });
  port->send(port->local(), "one");
  port->send(port->local(), "two");
  EXPECT_TRUE(run_until([&] { return port == nullptr; }));
}

TEST_F(Udp, AForkedChildKeepsNoPort) {
  const auto count_sockets = [] {
    int count = 0;
    for (const auto& each : std::filesystem::directory_iterator{"/proc/self/fd"}) {
      std::error_code closed;
      count += std::filesystem::read_symlink(each, closed).string().starts_with("socket:") ? 1 : 0;
    }
    return count;
  };
  const fork_watch forks;
  const int without_port = count_sockets();
  const mailbox open{*udp, {"127.0.0.1", 0}};
  ASSERT_EQ(count_sockets(), without_port + 1);
  const pid_t child = ::fork();
  if (child == 0) ::_exit(count_sockets() <= without_port ? 0 : 1);
  int how = -1;
  ASSERT_EQ(::waitpid(child, &how, 0), child);
  EXPECT_EQ(how, 0);
}

}  // namespace
}  // namespace atomix::net
