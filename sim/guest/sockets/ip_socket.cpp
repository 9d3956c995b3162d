// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/ip_socket.hpp"

#include "sim/guest/sockets/interfaces.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <cstddef>

namespace atomix::guest {

ip_port ip_socket::place_in(const socket_name& name) const {
  const int family = plain_from<sa_family_t>(name.bytes);
  if (family == AF_INET && !(is_v6() && is_stream())) {
    require(name.bytes.size() >= sizeof(sockaddr_in), EINVAL);
    const auto given = plain_from<sockaddr_in>(name.bytes);
    return {ip_address{bytes_of(given.sin_addr)}, ntohs(given.sin_port)};
  }
  require(
      name.bytes.size() >= (is_v6() ? offsetof(sockaddr_in6, sin6_scope_id) : sizeof(sockaddr_in)),
      EINVAL);
  require(family == AF_INET6 && is_v6(), EAFNOSUPPORT);
  const auto given = plain_from<sockaddr_in6>(name.bytes);
  return {ip_address{bytes_of(given.sin6_addr)}, ntohs(given.sin6_port)};
}

std::string ip_socket::name_of(const ip_port& place) const {
  if (!is_v6()) {
    return std::string{bytes_of(
        sockaddr_in{AF_INET, htons(place.port), plain_from<in_addr>(place.ip.bytes()), {}})};
  }
  return std::string{bytes_of(
      sockaddr_in6{
          AF_INET6, htons(place.port), 0, plain_from<in6_addr>(place.ip.mapped_bytes()), 0})};
}

ip_port ip_socket::destination_in(const socket_name& name) const {
  ip_port to = place_in(name);
  if (to.ip.is_any()) to.ip = ip_address::loopback(to.ip.is_v6());
  const ip_address own = bound().ip;
  const bool is_for_both =
      own.is_v6() && own.is_any() && options().number(IPPROTO_IPV6, IPV6_V6ONLY) == 0;
  require(is_for_both || own.is_v6() == to.ip.is_v6(), ENETUNREACH);
  return to;
}

ip_port ip_socket::source_for(const ip_port& to) const {
  const ip_port own = bound();
  return {own.ip.is_any() ? stack_.source_for(to.ip) : own.ip, own.port};
}

// Packets to any address of this host go over loopback. IPv4 has 16 bits for their size.
int ip_socket::mtu_towards(const ip_address& to) const {
  const int mtu = network_interface{stack_.addresses(), stack_.is_own(to)}.mtu();
  return to.is_v6() ? mtu : std::min(mtu, 65'535);
}

int ip_socket::path_mtu() const {
  const std::optional<std::string> peer = peer_name();
  if (!peer) throw call_error{ENOTCONN};
  return mtu_towards(place_in({*peer}).ip);
}

ip_port ip_socket::bound() const {
  return binding_ == nullptr ? ip_port{ip_address::any(is_v6())} : binding_->at;
}

void ip_socket::hold(const ip_port& at) {
  binding_ = stack_.bind(
      {.is_tcp = is_stream(),
       .at = at,
       .is_v6_only = options().number(IPPROTO_IPV6, IPV6_V6ONLY) != 0,
       .reuses_address = options().number(SOL_SOCKET, SO_REUSEADDR) != 0,
       .reuses_port = options().number(SOL_SOCKET, SO_REUSEPORT) != 0,
       .inode = kind().number,
       .receive = receiver()});
}

void ip_socket::bind(const socket_name& name) {
  const ip_port at = place_in(name);
  require(binding_ == nullptr && !peer_name(), EINVAL);
  hold(at);
}

const port_binding& ip_socket::binding() {
  if (binding_ == nullptr) hold(bound());
  return *binding_;
}

}  // namespace atomix::guest
