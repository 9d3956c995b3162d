// SPDX-License-Identifier: Apache-2.0
// What QUIC libraries, name servers and resolvers ask of UDP.
#include <netinet/tcp.h>
#include <netinet/udp.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "tests/sim/guest/programs/sockets.hpp"

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
namespace guest_program {
namespace {

template <class Plain>
std::string control(int level, int type, const Plain& value) {
  cmsghdr head{};
  head.cmsg_len = CMSG_LEN(sizeof value);
  head.cmsg_level = level;
  head.cmsg_type = type;
  std::string bytes = bytes_of(head) + bytes_of(value);
  bytes.resize(CMSG_SPACE(sizeof value));
  return bytes;
}

std::string source_of_v4(const char* ip, int index = 0) {
  return control(IPPROTO_IP, IP_PKTINFO, in_pktinfo{index, {inet_addr(ip)}, {}});
}

std::string source_of_v6(const char* ip, unsigned index = 0) {
  return control(IPPROTO_IPV6, IPV6_PKTINFO, in6_pktinfo{name_with(ip).bytes.sin6_addr, index});
}

long send_with(int socket, ip_name to, std::string controls, std::size_t size = 3) {
  std::string bytes(size, 'x');
  iovec part{bytes.data(), size};
  const msghdr message{to.get(), to.size, &part, 1, controls.data(), controls.size(), 0};
  return sendmsg(socket, &message, 0);
}

// Prints the size, sender, flags and control messages of the next datagram or error.
void show_next(int socket, std::size_t room = 256, int flags = 0) {
  std::string bytes(70'000, '\0');
  std::string controls(room, '\0');
  iovec part{bytes.data(), bytes.size()};
  ip_name from;
  msghdr message{from.get(), from.size, &part, 1, controls.data(), room, 0};
  if (show("recvmsg", recvmsg(socket, &message, flags)) < 0) return;
  std::printf("%s %#x %zu\n", from.text().c_str(), message.msg_flags, message.msg_controllen);
  for (cmsghdr* one = CMSG_FIRSTHDR(&message); one != nullptr; one = CMSG_NXTHDR(&message, one)) {
    const std::string_view value{
        reinterpret_cast<char*>(CMSG_DATA(one)), one->cmsg_len - sizeof *one};
    std::printf("control %d %d: %s\n", one->cmsg_level, one->cmsg_type, hex_of(value).c_str());
  }
}

void turn_on(int socket, int level, std::initializer_list<int> names) {
  for (const int name : names)
    SHOW(set_option(socket, level, name, 1));
}

void keep_values(int family, int type, int level, std::initializer_list<int> names) {
  const int one = socket(family, type, 0);
  for (const int name : names) {
    for (const int value : {0, 1, 5, 6, 255, 256, 65'536, -2}) {
      const char* const outcome =
          set_option(one, level, name, value) == 0 ? "ok" : strerrorname_np(errno);
      std::printf("%s:%d ", outcome, option_of(one, level, name));
    }
    std::printf("option %d %d\n", level, name);
  }
  close(one);
}

void keep_values_of_v4() {
  keep_values(
      AF_INET,
      SOCK_DGRAM,
      IPPROTO_IP,
      {IP_PKTINFO, IP_RECVTOS, IP_RECVTTL, IP_RECVERR, IP_TOS, IP_MTU_DISCOVER});
  keep_values(AF_INET, SOCK_DGRAM, IPPROTO_UDP, {UDP_SEGMENT, UDP_GRO});
  keep_values(AF_INET, SOCK_STREAM, IPPROTO_IP, {IP_TOS});
  const int one = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(setsockopt(one, IPPROTO_IP, IP_TTL, "\x09", 1) + option_of(one, IPPROTO_IP, IP_TTL));
  SHOW(set_option(one, IPPROTO_IP, IP_TTL, 0));
  SHOW(set_option(one, IPPROTO_IP, IP_TTL, -1));
  SHOW(set_option(one, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1));
  SHOW(option_of(one, IPPROTO_IPV6, IPV6_RECVPKTINFO));
  SHOW(set_option(socket(AF_INET, SOCK_STREAM, 0), IPPROTO_UDP, UDP_GRO, 1));
}

void exchange_headers_of_v4() {
  const int server = bound_socket(SOCK_DGRAM, "0.0.0.0");
  const int client = socket(AF_INET, SOCK_DGRAM, 0);
  const ip_name to = name_with("127.0.0.5", name_of(server).bytes.sin6_port);
  SHOW(set_option(client, IPPROTO_IP, IP_TOS, 0x22) + set_option(client, IPPROTO_IP, IP_TTL, 9));
  SHOW(send_with(client, to, ""));
  show_next(server);
  turn_on(server, IPPROTO_IP, {IP_PKTINFO, IP_RECVTOS, IP_RECVTTL});
  SHOW(send_with(client, to, ""));
  for (const std::size_t room : {0UL, 15UL, 20UL, 28UL, 40UL, 56UL, 73UL})
    show_next(server, room, MSG_PEEK);
  show_next(server);
  for (const std::string& controls :
       {source_of_v4("127.0.0.7") + control(IPPROTO_IP, IP_TOS, 1),
        source_of_v4("0.0.0.0", 1) + control(IPPROTO_IP, IP_TOS, char{3}),
        control(IPPROTO_IP, IP_TTL, 200) + control(IPPROTO_IPV6, IPV6_TCLASS, 1),
        source_of_v4("192.0.2.77"),
        source_of_v4("127.0.0.1", 1'000'000),
        control(IPPROTO_IP, IP_PKTINFO, 1),
        control(IPPROTO_IP, IP_TOS, 256),
        control(IPPROTO_IP, IP_TTL, 0)}) {
    if (SHOW(send_with(client, to, controls)) > 0) show_next(server);
  }
}

// The server takes both versions of IP.
void exchange_headers_of_v6() {
  const int server = socket(AF_INET6, SOCK_DGRAM, 0);
  const int client = socket(AF_INET6, SOCK_DGRAM, 0);
  SHOW(set_option(server, IPPROTO_IPV6, IPV6_V6ONLY, 0) + bind_to(server, name_with("::")));
  SHOW(set_option(client, IPPROTO_IPV6, IPV6_V6ONLY, 0));
  turn_on(server, IPPROTO_IPV6, {IPV6_RECVPKTINFO, IPV6_RECVTCLASS, IPV6_RECVHOPLIMIT});
  turn_on(server, IPPROTO_IP, {IP_PKTINFO, IP_RECVTOS});
  SHOW(set_option(client, IPPROTO_IPV6, IPV6_TCLASS, 0x42));
  SHOW(set_option(client, IPPROTO_IPV6, IPV6_UNICAST_HOPS, 7));
  for (const char* ip : {"::1", "::ffff:127.0.0.5"}) {
    const ip_name to = name_with(ip, name_of(server).bytes.sin6_port);
    for (const std::string& controls :
         {std::string{},
          source_of_v6("::1", 1),
          source_of_v6("::ffff:127.0.0.7"),
          source_of_v6("2001:db8::77"),
          source_of_v4("127.0.0.8") + control(IPPROTO_IP, IP_TOS, 2),
          control(IPPROTO_IPV6, IPV6_TCLASS, 1) + control(IPPROTO_IPV6, IPV6_HOPLIMIT, 200),
          control(IPPROTO_IPV6, IPV6_TCLASS, char{1}),
          control(IPPROTO_IPV6, IPV6_DONTFRAG, 2)}) {
      if (SHOW(send_with(client, to, controls)) > 0) show_next(server);
    }
  }
}

void cut_into_segments(const char* ip) {
  const int server = bound_socket(SOCK_DGRAM, ip);
  const int client = bound_socket(SOCK_DGRAM, ip);
  const auto segments_of = [](std::uint16_t size) {
    return control(IPPROTO_UDP, UDP_SEGMENT, size);
  };
  SHOW(send_with(client, name_of(server), segments_of(1'200), 2'500));
  SHOW(set_option(client, IPPROTO_UDP, UDP_SEGMENT, 4));
  SHOW(send_with(client, name_of(server), "", 8));
  SHOW(send_with(client, name_of(server), "", 0));
  SHOW(send_with(client, name_of(server), segments_of(0), 8));
  for (int i = 0; i < 7; ++i)
    show_next(server);
  SHOW(send_with(client, name_of(server), "", 4'000));
  SHOW(send_with(client, name_of(server), control(IPPROTO_UDP, UDP_SEGMENT, 4)));
}

// Only IPv6 has datagrams that are too large for loopback.
void discover_mtu(bool is_v6) {
  const int server = bound_socket(SOCK_DGRAM, is_v6 ? "::1" : "127.0.0.1");
  const int client = socket(is_v6 ? AF_INET6 : AF_INET, SOCK_DGRAM, 0);
  const auto [level, mtu] =
      is_v6 ? std::pair{IPPROTO_IPV6, IPV6_MTU} : std::pair{IPPROTO_IP, IP_MTU};
  SHOW(option_of(client, level, mtu));
  SHOW(connect_to(client, name_of(server)) + option_of(client, level, mtu));
  if (!is_v6) return;
  for (int mode = IPV6_PMTUDISC_DONT; mode <= IPV6_PMTUDISC_OMIT; ++mode) {
    SHOW(set_option(client, level, IPV6_MTU_DISCOVER, mode));
    SHOW(send_with(client, name_of(server), "", 65'489));
  }
  SHOW(send_with(client, name_of(server), control(level, IPV6_DONTFRAG, 1), 65'489));
  turn_on(client, level, {IPV6_DONTFRAG, IPV6_RECVERR});
  SHOW(send_with(client, name_of(server), "", 65'488));
  SHOW(send_with(client, name_of(server), "", 65'489));
  SHOW(events_after(client, 0));
  show_next(client, 256, MSG_ERRQUEUE);
}

void queue_errors(const char* ip, int level, int option) {
  const int closed = bound_socket(SOCK_DGRAM, ip);
  const int client = bound_socket(SOCK_DGRAM, ip);
  const ip_name to = name_of(closed);
  close(closed);
  turn_on(client, level, {option});
  show_next(client, 256, MSG_ERRQUEUE);
  SHOW(send_with(client, to, "", 2'000) + events_after(client, POLLERR));
  show_next(client, 256, MSG_DONTWAIT);
  show_next(client, 256, MSG_DONTWAIT);
  SHOW(events_after(client, 0));
  show_next(client, 256, MSG_ERRQUEUE);
  SHOW(send_with(client, to, "") + events_after(client, POLLERR));
  show_next(client, 256, MSG_ERRQUEUE);
  SHOW(events_after(client, 0) + option_of(client, SOL_SOCKET, SO_ERROR));
  SHOW(send_with(client, to, "") + events_after(client, POLLERR));
  SHOW(set_option(client, level, option, 0));
  show_next(client, 256, MSG_ERRQUEUE);
}

}  // namespace

void use_datagram_options(bool is_v6) {
  if (is_v6) {
    keep_values(
        AF_INET6,
        SOCK_DGRAM,
        IPPROTO_IPV6,
        {IPV6_RECVPKTINFO,
         IPV6_RECVTCLASS,
         IPV6_RECVHOPLIMIT,
         IPV6_RECVERR,
         IPV6_DONTFRAG,
         IPV6_TCLASS,
         IPV6_UNICAST_HOPS,
         IPV6_MTU_DISCOVER});
    exchange_headers_of_v6();
    queue_errors("::1", IPPROTO_IPV6, IPV6_RECVERR);
    queue_errors("::ffff:127.0.0.1", IPPROTO_IP, IP_RECVERR);
  } else {
    keep_values_of_v4();
    exchange_headers_of_v4();
    queue_errors("127.0.0.1", IPPROTO_IP, IP_RECVERR);
  }
  cut_into_segments(is_v6 ? "::1" : "127.0.0.1");
  discover_mtu(is_v6);
}

}  // namespace guest_program
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)
