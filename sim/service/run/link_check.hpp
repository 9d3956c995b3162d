// SPDX-License-Identifier: Apache-2.0
/// \file Checks that replicas connect to each other again after the faults.
#pragma once

#include "sim/service/cluster/cluster.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/fault_free_window.hpp"
#include "sim/world/engine/violations.hpp"

#include <string>

namespace atomix::sim {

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

/// A link that carries requests is replaced long before the kernel gives it up. `led_at` is the
/// last time at which all voters knew a leader.
inline void check_busy_links(const cluster& c, bool is_quiet, sim_time& led_at, findings& found) {
  bool lacks_leader = false;
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (c.actors_of(i) == nullptr || !c.actors_of(i)->view().raft.leader.is_none()) continue;
    // A member that has moved is taken for a copy until its forgotten connections time out.
    if (c.has_moved(i) && is_quiet) count_exempt(conditional::peers_reconnect);
    lacks_leader |= !c.has_moved(i);
  }
  if (!lacks_leader || !c.can_spare_one()) led_at = found.where().now();
  if (is_quiet && found.where().now() > led_at + time_to_find_back - second)
    found.add("peers reconnect", "a member hears no leader, 5 s after a firewall", "replicas");
}

}  // namespace atomix::sim
