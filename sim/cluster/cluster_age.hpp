// SPDX-License-Identifier: Apache-2.0
/// \file What a cluster went through before the run: its terms and its time do not begin at zero.
#pragma once

#include "sim/disk/disk.hpp"

#include "resources/host/machine_registry.hpp"
#include "resources/host/session_table.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

/// What older programs lack: a type of resource, a version of one, and a kind of entry.
[[nodiscard]] std::set<std::string> newest_features();

struct cluster_age {
  std::uint64_t term = 0;     ///< the last one that there was; 0: it is a new cluster
  std::uint64_t time_ms = 0;  ///< log time at its end

  /// Numbers of any length that a cluster may live to see: 10^14 terms, 70 years.
  [[nodiscard]] static cluster_age draw(prng chance);
  struct founder {
    node_id number;
    raft::member_facts facts;
  };
  /// Of a cluster that replicas with these machines have formed.
  [[nodiscard]] static raft::configuration first_configuration(
      const std::vector<founder>& founders,
      const resources::machine_registry& machines,
      const resources::session_limits& limits);

  /// Leaves behind what a replica has of it: the same entries on all of them. The first one is
  /// `first`, but a log of format 1 does not know its members.
  void leave_on(disk& media, const raft::log_options& log, const raft::configuration& first) const;
};

}  // namespace atomix::sim
