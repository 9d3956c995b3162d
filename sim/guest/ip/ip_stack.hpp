// SPDX-License-Identifier: Apache-2.0
/// \file The ports and connections of one host. It outlives the processes, as a kernel does: it
/// answers while they are paused, and closes their connections when they are killed.
#pragma once

#include "sim/guest/ip/address_book.hpp"
#include "sim/guest/ip/tcp_stream.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::guest {

/// A port that a socket holds.
struct port_binding {
  bool is_tcp = false;
  ip_port at;
  bool is_v6_only = false;
  bool reuses_address = false;
  bool reuses_port = false;
  std::uint64_t inode = 0;  ///< of its socket
  std::optional<ip_port> only_from = {};
  /// Takes datagrams, or requests to connect. Empty unless the socket of TCP listens.
  packet_sink receive = {};

  [[nodiscard]] bool covers(const ip_address& ip) const {
    return at.ip == ip
           || (at.ip.is_any() && (at.ip.is_v6() ? ip.is_v6() || !is_v6_only : !ip.is_v6()));
  }
};

struct listed_socket {
  ip_port local;
  std::optional<ip_port> remote = {};  ///< absent if it listens
  std::uint64_t inode = 0;             ///< known only if it listens
};

/// Packets to this host arrive before the call that sends them returns.
class ip_stack {
 public:
  /// `host` is the position of this host among `hosts`, which outlive the stack.
  ip_stack(std::size_t host, const address_book& hosts, packet_sink to_others)
      : host_(host), hosts_(hosts), to_others_(std::move(to_others)) {}
  ip_stack(const ip_stack&) = delete;
  ip_stack& operator=(const ip_stack&) = delete;

  // For sockets. These throw `call_error`.
  /// Holds the port, until the last owner drops the result. Port 0 picks a free one.
  [[nodiscard]] std::shared_ptr<const port_binding> bind(port_binding wanted);
  /// Changes a binding.
  void rebind(const port_binding& held, port_binding wanted);
  /// Returns the own address that reaches `to`.
  [[nodiscard]] ip_address source_for(const ip_address& to) const;
  [[nodiscard]] std::shared_ptr<tcp_stream> connect(
      const ip_port& from, const ip_port& to, const tcp_options& options);
  [[nodiscard]] std::shared_ptr<tcp_stream> accept(
      const packet& request, const tcp_options& options);
  void send(const packet& leaving);
  [[nodiscard]] std::size_t host() const { return host_; }
  [[nodiscard]] const address_book& hosts() const { return hosts_; }
  [[nodiscard]] const host_addresses& addresses() const { return own_; }
  [[nodiscard]] bool is_own(const ip_address& ip) const {
    return ip.is_loopback() || ip == own_.v4 || ip == own_.v6;
  }
  /// Returns the sockets that listen, and then the open connections.
  [[nodiscard]] std::vector<listed_socket> tcp_sockets() const;
  [[nodiscard]] std::vector<listed_socket> udp_sockets() const;
  /// Whether a socket has ever listened for connections of other hosts, in any life.
  [[nodiscard]] bool has_listened() const { return has_listened_; }
  /// Returns a port that `bind` has refused since the last call, because of a closed connection.
  [[nodiscard]] std::optional<std::uint16_t> take_held_port() {
    return std::exchange(held_port_, std::nullopt);
  }

  // For the network.
  /// Returns false if the packet belongs to a connection that is gone.
  bool receive(const packet& arrived);
  /// From now on, `sink` gets the packets to that place, and no socket does. It may be empty.
  void divert(const ip_port& place, packet_sink sink) {
    diverted_place_ = place;
    diverted_ = std::move(sink);
  }
  void pass_time(moment elapsed);
  /// `on_change` is called when a process may have something new to do.
  void begin_life(std::function<void()> on_change);
  /// All sockets are closed, and have no effect from now on. Without power, no packet tells that.
  void end_life(bool has_power);
  /// The ports at which other hosts can reach a socket.
  [[nodiscard]] std::vector<std::uint16_t> open_ports(bool of_tcp) const;
  /// Calls `forgets` for each open connection to another host, and drops it if that says so.
  void forget_connections(const std::function<bool(std::size_t other, std::uint64_t id)>& forgets);

 private:
  using stream_key = std::tuple<ip_port, ip_port, std::uint64_t>;  // local, remote, connection

  [[nodiscard]] std::vector<std::shared_ptr<port_binding>> bindings_at(
      bool is_tcp, std::uint16_t port) const;
  [[nodiscard]] bool is_free(const port_binding& wanted, const port_binding* own) const;
  void require_no_connection_at(const port_binding& wanted);
  [[nodiscard]] std::shared_ptr<port_binding> receiver_of(const packet& arrived) const;
  [[nodiscard]] std::shared_ptr<tcp_stream> open(const packet& header, const tcp_options& options);
  void tell_change() const;

  std::size_t host_;
  const address_book& hosts_;
  host_addresses own_ = hosts_.addresses_of(host_);
  packet_sink to_others_;
  ip_port diverted_place_;
  packet_sink diverted_;
  std::function<void()> on_change_;
  bool is_alive_ = true;
  bool has_listened_ = false;
  std::optional<std::uint16_t> held_port_;
  std::multimap<std::uint16_t, std::weak_ptr<port_binding>> bindings_;
  std::map<stream_key, std::shared_ptr<tcp_stream>> streams_;
  std::uint64_t ports_picked_ = 0;
  std::uint64_t connections_ = 0;
};

}  // namespace atomix::guest
