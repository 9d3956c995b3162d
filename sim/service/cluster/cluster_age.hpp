// SPDX-License-Identifier: Apache-2.0
/// \file What a cluster went through before the run: its terms and its time do not begin at zero.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "resources/host/machine_registry.hpp"
#include "resources/host/session_table.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

/// What the simulated older program lacks: a type of resource, versions of types, and kinds of
/// entries. They stand for the logged features that the next release adds.
[[nodiscard]] std::set<std::string> newest_features();

struct cluster_age {
  std::uint64_t term = 0;     ///< the last term before the run; 0: a new cluster
  std::uint64_t time_ms = 0;  ///< the log time at the start of the run

  /// Draws an age of any magnitude that a cluster may reach: up to 10^14 terms and 70 years.
  [[nodiscard]] static cluster_age draw(prng rng);
  struct founder {
    node_id number;
    raft::member_facts facts;
  };
  /// Returns the first configuration of a cluster that these founders form with these machines.
  [[nodiscard]] static raft::configuration first_configuration(
      const std::vector<founder>& founders,
      const resources::machine_registry& machines,
      const resources::session_limits& limits);

  /// Writes the aged log to a replica's disk; all replicas get the same entries. The first one
  /// holds `first`, except in format 1, which does not record members.
  void leave_on(disk& media, const raft::log_options& log, const raft::configuration& first) const;
};

}  // namespace atomix::sim
