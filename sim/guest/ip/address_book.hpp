// SPDX-License-Identifier: Apache-2.0
/// \file The names and addresses of the hosts of a run. Unless it has fixed ones, the host at
/// position N, from 1, has 10.0.0.N and fd00::N.
#pragma once

#include "sim/guest/ip/address.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

struct named_host {
  std::string name;
  std::vector<std::string> aliases = {};    ///< several hosts may have the same one
  std::vector<std::string> addresses = {};  ///< fixed ones
};

/// A line of /etc/hosts.
struct host_line {
  ip_address ip;
  std::vector<std::string> names;  ///< the first is that of the address
};

class address_book {
 public:
  /// Stands for a host that is not known: it has 10.0.0.254.
  static constexpr std::size_t unknown_host = 253;

  /// Requires: the fixed addresses are valid, and differ.
  explicit address_book(std::vector<named_host> hosts);

  [[nodiscard]] std::size_t size() const { return hosts_.size(); }
  [[nodiscard]] const std::string& name_of(std::size_t host) const { return hosts_.at(host).name; }
  /// Returns `unknown_host` if no host has that name.
  [[nodiscard]] std::size_t host_named(const std::string& name) const;
  /// These two also know `unknown_host`.
  [[nodiscard]] const host_addresses& addresses_of(std::size_t host) const {
    return addresses_.at(host);
  }
  [[nodiscard]] std::optional<std::size_t> host_of(const ip_address& ip) const;
  /// A plain name has only IPv4, so that a server which listens at 0.0.0.0 gets all its clients.
  /// That does not hold for a host with a fixed address of IPv6.
  [[nodiscard]] std::vector<host_line> lines() const;

 private:
  void give_address(std::size_t host, bool is_v6);

  std::vector<named_host> hosts_;
  std::map<std::size_t, host_addresses> addresses_;
  std::map<ip_address, std::size_t> owners_;
};

}  // namespace atomix::guest
