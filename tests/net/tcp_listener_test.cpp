// SPDX-License-Identifier: Apache-2.0
// What a listener does when it cannot or must not accept for a while.
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "tests/net/tcp_fixture.hpp"

namespace atomix::net {
namespace {

using asio::ip::tcp;

/// Leaves this process so many more descriptors, until it ends.
class few_descriptors {
 public:
  explicit few_descriptors(rlim_t left) {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    const int next = ::dup(0);
    ::close(next);
    rlimit now = before_;
    now.rlim_cur = static_cast<rlim_t>(next) + left;
    ::setrlimit(RLIMIT_NOFILE, &now);
  }
  few_descriptors(const few_descriptors&) = delete;
  few_descriptors& operator=(const few_descriptors&) = delete;
  ~few_descriptors() { ::setrlimit(RLIMIT_NOFILE, &before_); }

 private:
  rlimit before_{};
};

/// Connections that the kernel has made and nobody has accepted yet.
std::vector<tcp::socket> visitors(asio::io_context& loop, const address& to, std::size_t count) {
  std::vector<tcp::socket> all;
  for (std::size_t i = 0; i < count; ++i) {
    all.emplace_back(loop);
    all.back().connect({asio::ip::address_v4::loopback(), to.port});
  }
  return all;
}

class TcpListener : public Tcp {};

TEST_F(TcpListener, KeepsThoseInItsQueueWhoComeDuringAPause) {
  const address bound = listen();
  net->pause_accepting();
  const auto waiting = visitors(loop, bound, 10);
  pass(std::chrono::milliseconds{50});
  EXPECT_TRUE(server.opened_at.empty());
  net->resume_accepting();
  EXPECT_TRUE(run_until([&] { return server.opened_at.size() == 10; }));
}

TEST_F(TcpListener, MayBePausedByItsHandler) {
  server.on_opened = [this](connection_id) {
    net->pause_accepting();
  };
  const auto waiting = visitors(loop, listen(), 3);
  for (std::size_t accepted = 1; accepted <= 3; ++accepted) {
    ASSERT_TRUE(run_until([&] { return server.opened_at.size() == accepted; }));
    pass(std::chrono::milliseconds{10});
    EXPECT_EQ(server.opened_at.size(), accepted);
    net->resume_accepting();
  }
}

TEST_F(TcpListener, WaitsForDescriptorsAndSaysSo) {
  const address bound = listen();
  constexpr std::size_t count = 40;
  const auto waiting = visitors(loop, bound, count);
  {
    const few_descriptors limit{20};
    ASSERT_TRUE(run_until([&] { return !server.trouble.empty(); }));
    EXPECT_NE(server.trouble[0].message().find("ulimit -n"), absl::string_view::npos);
    const std::size_t accepted = server.opened_at.size();
    EXPECT_LT(accepted, 20U);
    const int file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
    EXPECT_GE(file, 0) << "some are left for files";
    ::close(file);
    pass(std::chrono::milliseconds{200});
    EXPECT_EQ(server.opened_at.size(), accepted);
    EXPECT_EQ(server.trouble.size(), 1U) << "once is enough";
  }
  EXPECT_TRUE(run_until([&] { return server.opened_at.size() == count; }));
}

}  // namespace
}  // namespace atomix::net
