// SPDX-License-Identifier: Apache-2.0
/// \file The sockets of IPv4 and IPv6: what TCP and UDP have in common.
#pragma once

#include "sim/guest/ip/ip_stack.hpp"
#include "sim/guest/sockets/socket_file.hpp"

#include <memory>
#include <string>

namespace atomix::guest {

/// The stack outlives the socket.
[[nodiscard]] std::shared_ptr<socket_file> make_tcp_socket(
    const socket_kind& kind, ip_stack& stack);
[[nodiscard]] std::shared_ptr<socket_file> make_udp_socket(
    const socket_kind& kind, ip_stack& stack);

class ip_socket : public socket_file {
 public:
  ip_socket(const socket_kind& kind, ip_stack& stack) : socket_file(kind), stack_(stack) {}

  void bind(const socket_name& name) final;
  [[nodiscard]] int path_mtu() const final;

 protected:
  [[nodiscard]] bool is_v6() const { return kind().family == AF_INET6; }
  [[nodiscard]] int mtu_towards(const ip_address& to) const;
  [[nodiscard]] ip_stack& stack() const { return stack_; }
  /// The bound address, or else the wildcard with port 0.
  [[nodiscard]] ip_port bound() const;
  /// Binds a free port, unless the socket has one.
  const port_binding& binding();
  /// Returns what the binding hands packets to.
  [[nodiscard]] virtual packet_sink receiver() { return {}; }

  /// Reads a `sockaddr` to send to. The wildcard means this host.
  [[nodiscard]] ip_port destination_in(const socket_name& name) const;
  /// Returns the address from which this socket sends to `to`.
  [[nodiscard]] ip_port source_for(const ip_port& to) const;
  [[nodiscard]] std::string name_of(const ip_port& place) const;

 private:
  [[nodiscard]] ip_port place_in(const socket_name& name) const;
  void hold(const ip_port& at);

  ip_stack& stack_;
  std::shared_ptr<const port_binding> binding_;
};

}  // namespace atomix::guest
