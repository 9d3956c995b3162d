// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/socket_options.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>

namespace atomix::guest {

namespace {

// Linux begins with less, and grows the buffers of TCP to several MiB.
constexpr int buffer_bytes = 1 << 20;

constexpr std::size_t longest_algorithm = 16;  // the name of one for congestion control

struct known_option {
  int level = 0;
  int name = 0;
  int initial = 0;
  std::size_t size = sizeof(int);
};

constexpr known_option known_options[] = {
    {SOL_SOCKET, SO_REUSEADDR},
    {SOL_SOCKET, SO_REUSEPORT},
    {SOL_SOCKET, SO_KEEPALIVE},
    {SOL_SOCKET, SO_SNDBUF, buffer_bytes},
    {SOL_SOCKET, SO_RCVBUF, buffer_bytes},
    {SOL_SOCKET, SO_LINGER, 0, sizeof(linger)},
    {SOL_SOCKET, SO_RCVTIMEO, 0, sizeof(timeval)},
    {SOL_SOCKET, SO_SNDTIMEO, 0, sizeof(timeval)},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7'200},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75},
    {IPPROTO_TCP, TCP_KEEPCNT, 9},
    {IPPROTO_TCP, TCP_USER_TIMEOUT},
    {IPPROTO_IPV6, IPV6_V6ONLY},
    // The rest only tunes a real network. It is kept, and changes nothing.
    {SOL_SOCKET, SO_BROADCAST},
    {SOL_SOCKET, SO_OOBINLINE},
    {SOL_SOCKET, SO_PRIORITY},
    {SOL_SOCKET, SO_INCOMING_NAPI_ID},
    {IPPROTO_TCP, TCP_NODELAY},
    {IPPROTO_TCP, TCP_CORK},
    {IPPROTO_TCP, TCP_CONGESTION, 0, longest_algorithm},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT},
    {IPPROTO_TCP, TCP_FASTOPEN},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT},
    {IPPROTO_TCP, TCP_MAXSEG, 1'448},
    {IPPROTO_TCP, TCP_SYNCNT, 6},
    {IPPROTO_TCP, TCP_LINGER2, 60},
    {IPPROTO_IP, IP_TOS},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT},
    {IPPROTO_IP, IP_MULTICAST_ALL, 1},
    {IPPROTO_IPV6, IPV6_TCLASS},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, 64},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_WANT},
    {IPPROTO_IPV6, IPV6_MULTICAST_ALL, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1}};

const known_option* find_option(int level, int name) {
  const auto* const found = std::ranges::find_if(known_options, [=](const known_option& each) {
    return each.level == level && each.name == name;
  });
  return found == std::end(known_options) ? nullptr : found;
}

}  // namespace

bool socket_options::is_known(int level, int name) {
  return find_option(level, name) != nullptr;
}

void socket_options::check_level(int level) const {
  require(level == SOL_SOCKET || family_ == AF_INET || family_ == AF_INET6, EOPNOTSUPP);
  require(level != IPPROTO_TCP || type_ == SOCK_STREAM, ENOPROTOOPT);
  require(level != IPPROTO_IPV6 || family_ == AF_INET6, ENOPROTOOPT);
}

void socket_options::set(int level, int name, std::string_view bytes) {
  constexpr int least_buffer = 2'304;
  check_level(level);
  if (level == IPPROTO_TCP && name == TCP_CONGESTION) return set_algorithm(bytes);
  const std::size_t size = find_option(level, name)->size;
  require(bytes.size() >= size, EINVAL);
  const int given = plain_from<int>(bytes);
  const bool is_of_probes = level == IPPROTO_TCP && name >= TCP_KEEPIDLE && name <= TCP_KEEPCNT;
  require(!is_of_probes || (given > 0 && given <= 32'767), EINVAL);
  std::string& kept = changed_[{level, name}] = bytes.substr(0, size);
  if (level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))
    kept = bytes_of(2 * std::clamp(given, least_buffer, 4 * buffer_bytes));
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
  check_level(level);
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
