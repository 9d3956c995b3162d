// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/socket_options.hpp"

#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <climits>

namespace atomix::guest {

namespace {

// Linux begins with less, and grows the buffers of TCP to several MiB.
constexpr int buffer_bytes = 1 << 20;

constexpr std::size_t longest_algorithm = 16;  // the name of one for congestion control

struct option_values {
  int least = INT_MIN;
  int most = INT_MAX;
  bool is_flag = false;  // all numbers but 0 are kept as 1
};

constexpr option_values on_or_off{.is_flag = true};
constexpr option_values byte_or_default{-1, UINT8_MAX};
constexpr option_values probe_values{1, 32'767};
constexpr option_values discovery_modes{IP_PMTUDISC_DONT, IP_PMTUDISC_OMIT};

struct known_option {
  int level = 0;
  int name = 0;
  int initial = 0;
  option_values values = {};
  std::size_t size = sizeof(int);
};

constexpr known_option known_options[] = {
    {SOL_SOCKET, SO_REUSEADDR, 0, on_or_off},
    {SOL_SOCKET, SO_REUSEPORT, 0, on_or_off},
    {SOL_SOCKET, SO_KEEPALIVE, 0, on_or_off},
    {SOL_SOCKET, SO_SNDBUF, buffer_bytes},
    {SOL_SOCKET, SO_RCVBUF, buffer_bytes},
    {SOL_SOCKET, SO_LINGER, 0, {}, sizeof(linger)},
    {SOL_SOCKET, SO_RCVTIMEO, 0, {}, sizeof(timeval)},
    {SOL_SOCKET, SO_SNDTIMEO, 0, {}, sizeof(timeval)},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7'200, probe_values},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75, probe_values},
    {IPPROTO_TCP, TCP_KEEPCNT, 9, probe_values},
    {IPPROTO_TCP, TCP_USER_TIMEOUT},
    {IPPROTO_IPV6, IPV6_V6ONLY, 0, on_or_off},
    {SOL_NETLINK, NETLINK_CAP_ACK, 0, on_or_off},
    {SOL_NETLINK, NETLINK_GET_STRICT_CHK, 0, on_or_off},
    // These act on datagrams.
    {IPPROTO_IP, IP_TOS},
    {IPPROTO_IP, IP_TTL, usual_hop_limit, byte_or_default},
    {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT, discovery_modes},
    {IPPROTO_IP, IP_PKTINFO, 0, on_or_off},
    {IPPROTO_IP, IP_RECVTOS, 0, on_or_off},
    {IPPROTO_IP, IP_RECVTTL, 0, on_or_off},
    {IPPROTO_IP, IP_RECVERR, 0, on_or_off},
    {IPPROTO_IPV6, IPV6_TCLASS, 0, byte_or_default},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, usual_hop_limit, byte_or_default},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_WANT, discovery_modes},
    {IPPROTO_IPV6, IPV6_DONTFRAG, 0, on_or_off},
    {IPPROTO_IPV6, IPV6_RECVPKTINFO, 0, on_or_off},
    {IPPROTO_IPV6, IPV6_RECVTCLASS, 0, on_or_off},
    {IPPROTO_IPV6, IPV6_RECVHOPLIMIT, 0, on_or_off},
    {IPPROTO_IPV6, IPV6_RECVERR, 0, on_or_off},
    {IPPROTO_UDP, UDP_SEGMENT, 0, {0, UINT16_MAX}},
    // The rest only tunes a real network. It is kept, and changes nothing.
    {IPPROTO_UDP, UDP_GRO, 0, on_or_off},
    {SOL_NETLINK, NETLINK_EXT_ACK, 0, on_or_off},
    {SOL_SOCKET, SO_BROADCAST, 0, on_or_off},
    {SOL_SOCKET, SO_OOBINLINE, 0, on_or_off},
    {SOL_SOCKET, SO_PRIORITY},
    {SOL_SOCKET, SO_INCOMING_NAPI_ID},
    {IPPROTO_TCP, TCP_NODELAY, 0, on_or_off},
    {IPPROTO_TCP, TCP_CORK, 0, on_or_off},
    {IPPROTO_TCP, TCP_CONGESTION, 0, {}, longest_algorithm},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT},
    {IPPROTO_TCP, TCP_FASTOPEN},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT},
    {IPPROTO_TCP, TCP_MAXSEG, 1'448},
    {IPPROTO_TCP, TCP_SYNCNT, 6},
    {IPPROTO_TCP, TCP_LINGER2, 60},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 0, on_or_off},
    {IPPROTO_IP, IP_MULTICAST_ALL, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_ALL, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1}};

const known_option* find_option(int level, int name) {
  const auto* const found = std::ranges::find_if(known_options, [=](const known_option& each) {
    return each.level == level && each.name == name;
  });
  return found == std::end(known_options) ? nullptr : found;
}

// Returns the number that Linux keeps for the given one.
int number_to_keep(const known_option& option, int given, int type) {
  constexpr int least_buffer = 2'304;
  constexpr int bits_of_ecn = 3;  // TCP sets them itself
  const auto is = [&option](int level, int name) {
    return option.level == level && option.name == name;
  };
  require(given >= option.values.least && given <= option.values.most, EINVAL);
  require(given != 0 || !is(IPPROTO_IP, IP_TTL), EINVAL);
  if (option.values.is_flag) return given == 0 ? 0 : 1;
  if (given == -1 && option.values.least == -1) return option.initial;
  if (is(SOL_SOCKET, SO_SNDBUF) || is(SOL_SOCKET, SO_RCVBUF))
    return 2 * std::clamp(given, least_buffer, 4 * buffer_bytes);
  if (is(IPPROTO_IP, IP_TOS) || is(IPPROTO_IPV6, IPV6_TCLASS))
    return given & UINT8_MAX & ~(type == SOCK_STREAM ? bits_of_ecn : 0);
  return given;
}

}  // namespace

bool socket_options::is_known(int level, int name) {
  return find_option(level, name) != nullptr;
}

bool socket_options::has_level(int level) const {
  if (level == SOL_SOCKET) return true;
  if (family_ == AF_NETLINK) return level == SOL_NETLINK;
  if (family_ == AF_UNIX) return false;
  return level == IPPROTO_IP || level == (type_ == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)
         || (level == IPPROTO_IPV6 && family_ == AF_INET6);
}

void socket_options::set(int level, int name, std::string_view bytes) {
  require(has_level(level), family_ == AF_UNIX ? EOPNOTSUPP : ENOPROTOOPT);
  if (level == IPPROTO_TCP && name == TCP_CONGESTION) return set_algorithm(bytes);
  const known_option& option = *find_option(level, name);
  // The options of IPv4 also take a single byte.
  if (level == IPPROTO_IP && bytes.size() < option.size) {
    bytes = bytes.substr(0, 1);
  } else {
    require(bytes.size() >= option.size, EINVAL);
  }
  const int number = number_to_keep(option, plain_from<int>(bytes), type_);
  changed_[{level, name}] =
      option.size == sizeof number ? bytes_of(number) : bytes.substr(0, option.size);
}

void socket_options::set_algorithm(std::string_view bytes) {
  require(!bytes.empty(), EINVAL);
  std::string name{bytes.substr(0, bytes.find('\0'))};
  require(name == "reno" || name == "cubic", ENOENT);
  name.resize(longest_algorithm);
  changed_[{IPPROTO_TCP, TCP_CONGESTION}] = std::move(name);
}

void socket_options::set_buffers(int send_bytes, int receive_bytes) {
  changed_[{SOL_SOCKET, SO_SNDBUF}] = bytes_of(send_bytes);
  changed_[{SOL_SOCKET, SO_RCVBUF}] = bytes_of(receive_bytes);
}

std::string socket_options::get(int level, int name) const {
  require(has_level(level), family_ == AF_UNIX || family_ == AF_INET ? EOPNOTSUPP : ENOPROTOOPT);
  return value(level, name);
}

std::string socket_options::value(int level, int name) const {
  if (const auto found = changed_.find({level, name}); found != changed_.end())
    return found->second;
  const known_option& known = *find_option(level, name);
  const bool is_algorithm = level == IPPROTO_TCP && name == TCP_CONGESTION;
  std::string bytes{is_algorithm ? "cubic" : bytes_of(known.initial)};
  bytes.resize(known.size);
  return bytes;
}

moment socket_options::time_limit(bool of_reads) const {
  constexpr time_t longest = 1'000'000'000;
  const auto found = changed_.find({SOL_SOCKET, of_reads ? SO_RCVTIMEO : SO_SNDTIMEO});
  const auto [seconds, rest] = plain_from<timeval>(found == changed_.end() ? "" : found->second);
  if (seconds > longest || (seconds == 0 && rest == 0)) return never;
  return std::max<moment>(seconds, 0) * second + rest % 1'000'000 * microsecond;
}

bool socket_options::resets_at_close() const {
  const auto wish = plain_from<linger>(value(SOL_SOCKET, SO_LINGER));
  return wish.l_onoff != 0 && wish.l_linger == 0;
}

tcp_options socket_options::of_tcp() const {
  return {
      number(SOL_SOCKET, SO_SNDBUF),
      number(SOL_SOCKET, SO_RCVBUF),
      number(SOL_SOCKET, SO_KEEPALIVE) == 0 ? never : number(IPPROTO_TCP, TCP_KEEPIDLE) * second,
      number(IPPROTO_TCP, TCP_KEEPINTVL) * second,
      number(IPPROTO_TCP, TCP_KEEPCNT),
      number(IPPROTO_TCP, TCP_USER_TIMEOUT) * millisecond,
      number(SOL_SOCKET, SO_REUSEADDR) != 0,
      number(SOL_SOCKET, SO_REUSEPORT) != 0};
}

}  // namespace atomix::guest
