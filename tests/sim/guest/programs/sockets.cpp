// SPDX-License-Identifier: Apache-2.0
// Sockets of TCP and UDP, on loopback.
#include "tests/sim/guest/programs/sockets.hpp"

#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <tuple>
#include <utility>

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
namespace guest_program {
namespace {

std::pair<int, int> connected_pair() {
  const int listener = bound_socket(SOCK_STREAM);
  listen(listener, 1);
  const int client = socket(AF_INET, SOCK_STREAM, 0);
  connect_to(client, name_of(listener));
  const int server = accept(listener, nullptr, nullptr);
  close(listener);
  return {client, server};
}

void open_connections() {
  const int listener = bound_socket(SOCK_STREAM | SOCK_NONBLOCK);
  const int client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  char byte = 0;
  SHOW(events_after(client, 0));
  SHOW(read(client, &byte, 1));
  SHOW(shutdown(socket(AF_INET, SOCK_STREAM, 0), SHUT_RDWR));
  SHOW(accept(listener, nullptr, nullptr));
  SHOW(bind_to(listener, name_with("127.0.0.1")));
  SHOW(bind_to(client, name_of(listener)));
  SHOW(connect_to(socket(AF_INET, SOCK_STREAM, 0), name_of(listener)));
  const int refused = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(connect_to(refused, name_of(listener)));
  SHOW(events_after(refused, POLLERR));
  SHOW(option_of(refused, SOL_SOCKET, SO_ERROR));
  SHOW(option_of(refused, SOL_SOCKET, SO_ERROR));
  SHOW(listen(listener, 8) + option_of(listener, SOL_SOCKET, SO_ACCEPTCONN));
  SHOW(set_option(listener, IPPROTO_TCP, TCP_NODELAY, 1));
  SHOW(accept(listener, nullptr, nullptr));
  SHOW(connect_to(client, name_of(listener)));
  SHOW(events_after(listener, POLLIN) * 100 + events_after(client, POLLOUT));
  SHOW(connect_to(client, name_of(listener)));
  SHOW(connect_to(client, name_of(listener)));
  ip_name peer;
  const int server = accept4(listener, peer.get(), &peer.size, SOCK_CLOEXEC);
  SHOW(peer.size + (peer.bytes.sin6_port == name_of(client).bytes.sin6_port ? 100 : 0));
  SHOW(fcntl(server, F_GETFL) * 10 + fcntl(server, F_GETFD));
  SHOW(option_of(server, IPPROTO_TCP, TCP_NODELAY) + option_of(server, SOL_SOCKET, SO_PROTOCOL));
  SHOW(set_option(server, IPPROTO_TCP, TCP_KEEPCNT, 0));
  SHOW(set_option(server, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  const int unaccepted = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect_to(unaccepted, name_of(listener)) + close(listener));
  SHOW(read(unaccepted, &byte, 1));
}

void share_ports() {
  for (const int option : {SO_REUSEADDR, SO_REUSEPORT}) {
    const std::array both{socket(AF_INET, SOCK_STREAM, 0), socket(AF_INET, SOCK_STREAM, 0)};
    SHOW(set_option(both[0], SOL_SOCKET, option, 1) + set_option(both[1], SOL_SOCKET, option, 1));
    SHOW(bind_to(both[0], name_with("127.0.0.1")) + bind_to(both[1], name_of(both[0])));
    SHOW(listen(both[0], 1));
    SHOW(listen(both[1], 1));
  }
}

void end_connections() {
  std::array<char, 9> bytes{};
  auto [one, other] = connected_pair();
  SHOW(write(one, "abc", 3) + shutdown(one, SHUT_WR));
  SHOW(events_after(other, POLLRDHUP) * 100 + events_after(one, 0));
  SHOW(recv(other, bytes.data(), 2, MSG_PEEK) * 10 + recv(other, bytes.data(), 9, MSG_WAITALL));
  SHOW(send(one, "x", 1, MSG_NOSIGNAL));
  SHOW(write(other, "de", 2) + close(other));
  SHOW(events_after(one, POLLHUP));
  SHOW(read(one, bytes.data(), 9));
  SHOW(read(one, bytes.data(), 9));
  SHOW(shutdown(one, SHUT_RD));

  std::tie(one, other) = connected_pair();
  SHOW(close(other) + events_after(one, POLLRDHUP));
  SHOW(write(one, "x", 1) + events_after(one, POLLERR));
  SHOW(send(one, "x", 1, MSG_NOSIGNAL));
  SHOW(status_of(start_child([closed = one] { write(closed, "x", 1); })));

  std::tie(one, other) = connected_pair();
  SHOW(write(one, "unread", 6) + events_after(other, POLLIN));
  SHOW(close(other) + events_after(one, POLLERR));
  SHOW(read(one, bytes.data(), 9));
  SHOW(read(one, bytes.data(), 9));

  std::tie(one, other) = connected_pair();
  const linger at_once{1, 0};
  SHOW(setsockopt(other, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once) + close(other));
  SHOW(read(one, bytes.data(), 9));
}

void wait_for_streams() {
  const auto [one, other] = connected_pair();
  std::string bytes(1U << 24U, 'x');
  const timeval limit{0, 10'000};
  SHOW(recv(one, bytes.data(), 1, MSG_DONTWAIT));
  SHOW(setsockopt(one, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) + read(one, bytes.data(), 1));
  const int epoll = epoll_create1(0);
  epoll_event event{EPOLLIN | EPOLLET, {}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, other, &event);
  for (int i = 0; i < 2; ++i) {
    SHOW(write(one, "x", 1) + epoll_wait(epoll, &event, 1, 5'000));
    SHOW(epoll_wait(epoll, &event, 1, 0));
  }
  int unread = 0;
  SHOW(ioctl(other, FIONREAD, &unread) + unread + read(other, bytes.data(), 9));
  const int file = open("f", O_CREAT | O_RDWR, 0600);
  off_t offset = 1;
  SHOW(write(file, "file", 4) + sendfile(one, file, &offset, 9));
  SHOW(offset * 10 + read(other, bytes.data(), 9));
  const pid_t writer =
      start_child([&bytes, to = one] { SHOW(write(to, bytes.data(), bytes.size())); });
  const long count = recv(other, bytes.data(), bytes.size(), MSG_WAITALL);
  SHOW(status_of(writer) + count);
  long taken = 0;
  for (long more = 0; more >= 0; more = send(one, bytes.data(), bytes.size(), MSG_DONTWAIT))
    taken += more;
  SHOW(errno * 10 + (taken < std::ssize(bytes) ? 1 : 0));
}

}  // namespace

void use_tcp() {
  open_connections();
  share_ports();
  end_connections();
  wait_for_streams();
}

void use_udp() {
  const int one = bound_socket(SOCK_DGRAM);
  const int other = socket(AF_INET, SOCK_DGRAM, 0);
  std::string bytes(70'000, '\0');
  ip_name to = name_of(one);
  ip_name from;
  SHOW(send(other, "x", 1, 0));
  SHOW(sendto(other, bytes.data(), bytes.size(), 0, to.get(), to.size));
  for (const std::size_t size : {5UL, 0UL, 3UL})
    SHOW(sendto(other, "hello", size, 0, to.get(), to.size));
  SHOW(recv(one, bytes.data(), 2, MSG_PEEK | MSG_TRUNC));
  SHOW(recvfrom(one, bytes.data(), 2, 0, from.get(), &from.size));
  std::puts((from.text() + " " + name_of(other).text()).c_str());
  SHOW(read(one, bytes.data(), 9));
  iovec part{bytes.data(), 2};
  mmsghdr message{{nullptr, 0, &part, 1, nullptr, 0, 0}, 0};
  SHOW(recvmmsg(one, &message, 1, 0, nullptr));
  SHOW(message.msg_hdr.msg_flags * 100L + message.msg_len);
  SHOW(recv(one, bytes.data(), 9, MSG_DONTWAIT));
  SHOW(connect_to(other, to) + sendmmsg(other, &message, 1, 0));
  std::puts(name_of(other).text().c_str());
  SHOW(connect_to(one, to) + read(one, bytes.data(), 9));
  SHOW(write(other, "x", 1) + events_after(other, POLLERR));
  SHOW(read(other, bytes.data(), 9));
  SHOW(listen(one, 1));
  use_datagram_options(false);
  use_netlink();
}

void use_ipv6() {
  for (const char* ip : {"::1", "::ffff:127.0.0.1"}) {
    const int listener = bound_socket(SOCK_STREAM, ip);
    const std::uint16_t port = name_of(listener).bytes.sin6_port;
    ip_name to = name_with(ip[2] == '1' ? ip : "127.0.0.1", port);
    const int client = socket(to.bytes.sin6_family, SOCK_STREAM, 0);
    SHOW(listen(listener, 1) + connect_to(client, to));
    ip_name peer;
    SHOW(accept(listener, peer.get(), &peer.size) > 0 ? peer.size : 0);
    std::puts((peer.text() + " " + name_of(client).text()).c_str());
  }
  const int only = socket(AF_INET6, SOCK_STREAM, 0);
  SHOW(set_option(only, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  SHOW(connect_to(
      only, name_with("::ffff:127.0.0.1", name_of(bound_socket(SOCK_STREAM)).bytes.sin6_port)));
  SHOW(bind_to(socket(AF_INET, SOCK_STREAM, 0), name_with("::1")));
  use_datagram_options(true);
}

}  // namespace guest_program
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)
