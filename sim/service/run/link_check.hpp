// SPDX-License-Identifier: Apache-2.0
/// \file Checks that replicas connect to each other again after the faults.
#pragma once

#include "sim/service/cluster/cluster.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/fault_free_window.hpp"
#include "sim/world/engine/violations.hpp"

#include <string>

namespace atomix::sim {

/// The time that replicas may need to notice a dead connection, and to dial again. If it is idle,
/// only the kernel's keep-alive finds out.
inline constexpr sim_duration time_to_miss_others =
    keep_alive_idle + keep_alive_timeout + 2 * second;

inline void expect_links(const cluster& replicas, findings& found) {
  count_checked(conditional::peers_reconnect);
  const std::string apart = replicas.disconnected_pair();
  if (apart.empty()) return;
  found.add(
      "peers reconnect",
      apart + " are not connected, although no fault separates them",
      "replicas");
}

inline void check_links(const cluster& replicas, const fault_free_window& quiet, findings& found) {
  const sim_time now = found.where().now();
  if (now > time_to_miss_others && quiet.holds_at(now - time_to_miss_others) && quiet.holds_at(now))
    expect_links(replicas, found);
}

}  // namespace atomix::sim
