// SPDX-License-Identifier: Apache-2.0
/// \file What is true of each direction between two hosts at this moment, and what was counted.
#pragma once

#include "sim/real/fault_network.hpp"

#include "raft/base/prng.hpp"

#include <asio/io_context.hpp>

#include <optional>
#include <string>
#include <vector>

namespace atomix::sim::real {

struct network_path {
  int blocks = 0;
  link_harm harm;
  path_effects effects;
};

/// Used by the network's thread only.
struct network_paths {
  network_paths(std::size_t hosts, std::uint64_t seed)
      : all(hosts, std::vector<network_path>(hosts)), rng(seed) {}

  [[nodiscard]] network_path& path(host_id from, host_id to) { return all[from][to]; }
  [[nodiscard]] bool is_open(host_id from, host_id to) const { return all[from][to].blocks == 0; }

  asio::io_context loop{1};
  std::vector<std::vector<network_path>> all;   // [from][to]
  std::vector<net::address> members;            // empty until known
  std::vector<std::string> names;               // of the members
  std::vector<pid_t> processes;                 // of the members; empty without TLS
  std::optional<run_addresses> host_addresses;  // in a user's run
  prng rng;
  network_counts counts;
};

}  // namespace atomix::sim::real
