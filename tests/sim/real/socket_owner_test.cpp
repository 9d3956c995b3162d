// SPDX-License-Identifier: Apache-2.0
// Which process has dialled a connection, and what it costs to find out.
#include "sim/real/socket_owner.hpp"

#include <gtest/gtest.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <string>
#include <vector>

namespace atomix::sim::real {
namespace {

class socket_owner : public ::testing::Test {
 protected:
  void TearDown() override { close_all(); }

  /// Returns the port of a new listener.
  std::uint16_t listen() {
    const int socket = open_with(::bind, 0);
    EXPECT_EQ(::listen(socket, SOMAXCONN), 0);
    return port_of(socket);
  }

  /// Returns the port from which a new connection comes.
  std::uint16_t dial(std::uint16_t to) { return port_of(open_with(::connect, to)); }

  void close_all() {
    for (const int socket : sockets_)
      ::close(socket);
    sockets_.clear();
  }

  static std::optional<std::size_t> owner(std::uint16_t from, std::uint16_t to) {
    return owner_of_connection(from, to, std::array{::getppid(), ::getpid()});
  }

  static constexpr std::size_t this_process = 1;

 private:
  template <class Call>
  int open_with(Call call, std::uint16_t port) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(port);
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int socket = sockets_.emplace_back(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    EXPECT_EQ(call(socket, reinterpret_cast<const sockaddr*>(&at), sizeof at), 0);
    return socket;
  }

  static std::uint16_t port_of(int socket) {
    sockaddr_in at{};
    socklen_t size = sizeof at;
    EXPECT_EQ(::getsockname(socket, reinterpret_cast<sockaddr*>(&at), &size), 0);
    return ntohs(at.sin_port);
  }

  std::vector<int> sockets_;
};

/// Returns the bytes that this thread has read from files, if the kernel counts them.
std::optional<std::size_t> bytes_read() {
  std::ifstream counts{"/proc/thread-self/io"};
  std::string name;
  std::size_t bytes = 0;
  if (counts >> name >> bytes) return bytes;
  return std::nullopt;
}

bool kernel_describes_sockets() {
  const int socket = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  return socket >= 0 && ::close(socket) == 0;
}

TEST_F(socket_owner, is_the_process_that_dialled_until_it_closes) {
  const std::uint16_t to = listen();
  const std::uint16_t from = dial(to);
  EXPECT_EQ(owner(from, to), this_process);
  EXPECT_EQ(owner_of_connection(from, to, std::array{::getppid()}), std::nullopt);
  close_all();
  EXPECT_EQ(owner(from, to), std::nullopt);
}

TEST_F(socket_owner, is_not_a_process_that_only_listens) {
  EXPECT_EQ(owner(listen(), listen()), std::nullopt);
}

// The proxy's one thread asks for each connection, and passes on no data meanwhile.
TEST_F(socket_owner, is_found_without_reading_about_other_connections) {
  const std::uint16_t to = listen();
  std::vector<std::uint16_t> ports(100);
  for (std::uint16_t& port : ports)
    port = dial(to);
  const auto before = bytes_read();
  if (!before || !kernel_describes_sockets()) GTEST_SKIP() << "This kernel offers only the table.";
  for (const std::uint16_t from : ports)
    EXPECT_EQ(owner(from, to), this_process);
  // A row of the table has 150 bytes.
  EXPECT_LT(bytes_read(), *before + (ports.size() * 150));
}

}  // namespace
}  // namespace atomix::sim::real
