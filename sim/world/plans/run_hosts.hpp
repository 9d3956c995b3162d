// SPDX-License-Identifier: Apache-2.0
/// \file The hosts of a run, in the order of their numbers: replicas, clients, and the
/// nodes of a user's system. Sets of hosts are bits.
#pragma once

#include "sim/world/network/links.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace atomix::sim {

/// With nine replicas and nine clients, all hosts fit into 64 bits.
inline constexpr std::size_t user_nodes_max = 40;

/// A host that runs one program of a user.
struct user_node {
  std::string name;
  std::string role;
  bool has_faults = true;        ///< drawn faults aim at it
  bool has_disk_damage = false;  ///< faults may also destroy what it has synced
  /// It runs an unmodified program, and the faults wait until that is ready.
  bool is_guest = false;
  std::uint64_t calls_a_second = 0;  ///< that the simulator sends to that program
  bool is_strict = false;            ///< a crash may also fall into its first start
  bool has_command = false;          ///< as `is_guest`, but also if it runs only after the faults
  std::vector<std::string> actions = {};  ///< the names of those that its role has
  bool has_upgrade = false;
  bool has_setup = false;  ///< only the first node of a role runs its setup
  bool has_check = false;
  bool has_root = false;   ///< its disk shows in the root directory of its guest
  std::string peers = {};  ///< faults treat nodes with the same text like one role; empty: its role
  std::vector<std::string> aliases = {};        ///< further host names
  std::vector<std::string> addresses = {};      ///< fixed ones, of IPv4 and IPv6
  std::vector<std::string> test_commands = {};  ///< their paths
  bool awaits_setup_complete = false;           ///< faults wait for that message of an SDK
};

struct host_counts {
  std::size_t replicas = 0;
  std::size_t clients = 0;
  std::span<const user_node> nodes = {};

  [[nodiscard]] std::size_t all() const { return first_node() + nodes.size(); }
  [[nodiscard]] host_id first_node() const { return replicas + clients; }
  /// Returns the host's name, such as "n1", "c2" or "server3".
  [[nodiscard]] std::string name_of(host_id host) const {
    if (host >= first_node()) return nodes[host - first_node()].name;
    return host < replicas ? "n" + std::to_string(host + 1)
                           : "c" + std::to_string(host + 1 - replicas);
  }
};

[[nodiscard]] constexpr std::uint64_t bit_of(host_id host) {
  return std::uint64_t{1} << host;
}

/// Returns the bits of `count` hosts from `first` on.
[[nodiscard]] constexpr std::uint64_t bits_of(host_id first, std::size_t count) {
  return (bit_of(count) - 1) << first;
}

/// Lists the hosts in a set of bits, in ascending order.
[[nodiscard]] inline std::vector<host_id> hosts_in(std::uint64_t bits) {
  std::vector<host_id> all;
  for (host_id host = 0; bits != 0; ++host, bits >>= 1U)
    if ((bits & 1U) != 0) all.push_back(host);
  return all;
}

}  // namespace atomix::sim
