// SPDX-License-Identifier: Apache-2.0
// A process that does not read, and a machine that does not answer.
#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/net/tcp_fixture.hpp"

namespace atomix::net {
namespace {

using asio::ip::tcp;

/// A loopback of our own, whose plug can be pulled. Sockets made while it exists are in it.
class private_loopback {
 public:
  private_loopback() : before_(::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)) {
    is_there_ = before_ >= 0 && ::unshare(CLONE_NEWNET) == 0 && plug(IFF_UP);
  }
  private_loopback(const private_loopback&) = delete;
  private_loopback& operator=(const private_loopback&) = delete;
  ~private_loopback() {
    if (is_there_) {
      EXPECT_EQ(::setns(before_, CLONE_NEWNET), 0);
    }
    ::close(before_);
  }
  [[nodiscard]] bool is_there() const { return is_there_; }
  void pull_the_plug() { EXPECT_TRUE(plug(0)); }

 private:
  static bool plug(short flags) {
    ifreq request{};
    std::string{"lo"}.copy(std::data(request.ifr_name), IFNAMSIZ - 1);
    request.ifr_flags = flags;
    const int any = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    const bool done = ::ioctl(any, SIOCSIFFLAGS, &request) == 0;
    ::close(any);
    return done;
  }
  int before_;
  bool is_there_ = false;
};

class TcpSilence : public Tcp {
 protected:
  void connect_to(tcp::acceptor& acceptor) {
    net = make_tcp_transport(loop, {.keep_alive = std::chrono::seconds{1}});
    dial_slow_reader(acceptor, id);
  }
  connection_id id;
};

TEST_F(TcpSilence, AProcessThatDoesNotReadForAWhileIsNotCutOff) {
  tcp::acceptor sleeper{loop};
  connect_to(sleeper);
  constexpr std::size_t size = 8U << 20U;
  net->send(id, std::string(size, 'x'));
  pass(std::chrono::milliseconds{3500});
  ASSERT_TRUE(client.closed_with.empty()) << client.closed_with[id];
  tcp::socket reader = sleeper.accept();
  reader.non_blocking(true);
  keep_reading(reader);
  EXPECT_TRUE(run_until([&] { return bytes_read == size; }));
  reader.close();
  EXPECT_TRUE(run_until_closed(id));
}

TEST_F(TcpSilence, AMachineThatDoesNotAnswerIsGivenUp) {
  private_loopback network;
  if (!network.is_there()) GTEST_SKIP() << "needs the right to make a network namespace";
  tcp::acceptor acceptor{loop};
  connect_to(acceptor);
  net->send(id, framed("heard"));
  pass(std::chrono::milliseconds{1500});
  ASSERT_TRUE(client.closed_with.empty());
  network.pull_the_plug();
  net->send(id, framed("lost"));
  expect_closed(id, absl::StatusCode::kUnavailable, "timed out");
}

}  // namespace
}  // namespace atomix::net
