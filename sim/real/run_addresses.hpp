// SPDX-License-Identifier: Apache-2.0
/// \file The hosts of a user's run on loopback. Programs know them by name, as in the
/// simulator: "server1". Each has an IPv4 address of its own, so it may open any port.
#pragma once

#include "actors/program/node_address.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include "net/address.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim::real {

/// A TCP or UDP port on one of the run's hosts.
struct host_port {
  host_id host = 0;
  std::uint16_t port = 0;  ///< 0: where its replica listens
};

/// The run holds the port `door` of 127.0.0.1. Its two bytes A and B give the run the addresses
/// 127.A.B.*, which no other run on this host has.
class run_addresses {
 public:
  run_addresses(const host_counts& hosts, std::uint16_t door) : hosts_(hosts), door_(door) {}

  [[nodiscard]] const host_counts& hosts() const { return hosts_; }
  /// Where the proxy takes connections to any host.
  [[nodiscard]] net::address door() const { return {"127.0.0.1", door_}; }
  /// Where the proxy takes datagrams.
  [[nodiscard]] net::address relay() const;

  /// Returns the numeric address that sockets use.
  [[nodiscard]] net::address number_of(host_port at) const;
  /// Returns the named address that programs see.
  [[nodiscard]] net::address name_of(host_port at) const;
  [[nodiscard]] std::optional<host_id> host_numbered(const std::string& number) const;
  [[nodiscard]] std::optional<host_id> host_named(const std::string& name) const;
  /// `position`: how many programs of that host come before it.
  [[nodiscard]] node_address of_program(
      host_id host, const std::string& role, std::size_t position) const;

 private:
  [[nodiscard]] std::string subnet() const;

  host_counts hosts_;
  std::uint16_t door_;
};

/// What addresses mean to the programs of one host. For a node, loopback is its own host.
/// The hosts of replicas and clients share the real loopback, which no fault hits.
class host_routes {
 public:
  /// `fronts` are the addresses of the replicas that sessions dial.
  host_routes(const run_addresses& all, host_id self, std::vector<net::address> fronts)
      : all_(all), self_(self), fronts_(std::move(fronts)) {}

  [[nodiscard]] const run_addresses& all() const { return all_; }
  [[nodiscard]] host_id self() const { return self_; }
  [[nodiscard]] bool is_node() const { return self_ >= all_.hosts().first_node(); }

  /// Errors: invalid_argument – a node asks for an address that is not its own.
  [[nodiscard]] absl::StatusOr<net::address> to_bind(const net::address& local) const;
  /// Returns nothing if `remote` is not a host of the run.
  [[nodiscard]] std::optional<host_port> route_to(const net::address& remote) const;

 private:
  run_addresses all_;
  host_id self_;
  std::vector<net::address> fronts_;
};

}  // namespace atomix::sim::real
