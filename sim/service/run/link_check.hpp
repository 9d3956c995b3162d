// SPDX-License-Identifier: Apache-2.0
/// \file Checks that replicas connect to each other again after the faults.
#pragma once

#include "sim/service/cluster/cluster.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/fault_free_window.hpp"
#include "sim/world/engine/violations.hpp"

#include <string>

namespace atomix::sim {

inline void check_links(cluster& replicas, const fault_free_window& quiet, findings& found) {
  // The time that replicas may need to notice a dead connection. If it is idle, only the other
  // kernel's keep-alive finds out. Only runs of half a minute and more are quiet for so long.
  constexpr sim_duration time_to_miss_others = 15 * second;
  const sim_time now = found.where().now();
  if (now <= time_to_miss_others || !quiet.holds_at(now - time_to_miss_others)
      || !quiet.holds_at(now))
    return;
  count_checked(conditional::peers_reconnect);
  const std::string apart = replicas.disconnected_pair();
  if (apart.empty()) return;
  found.add(
      "peers reconnect",
      apart + " are not connected, although no fault separates them",
      "replicas");
}

}  // namespace atomix::sim
