// SPDX-License-Identifier: Apache-2.0
/// \file Draws the faults that hit the hosts of users' nodes and processes. Such a `fault` has one
/// of the kinds that also hit replicas, and its `aim` is `fault_aim::hosts`. Its field `group`
/// holds the hosts that it hits. The meaning of its field `others` depends on the kind:
///
///     bridge                      the host that joins `group` and the rest
///     ring, chain, star, partial  the hosts among which the partition cuts links
///     leader-sees-few, cut        the hosts that `group` does not reach
#pragma once

#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <vector>

namespace atomix::sim {

/// Whether the kind destroys what a node has synced.
[[nodiscard]] inline bool damages_disk(fault_kind kind) {
  return costs_replicas(kind) || kind == fault_kind::emptied_disk;
}

/// Returns the bit of one of the hosts. Requires: there is one.
[[nodiscard]] std::uint64_t draw_one_of(prng& rng, std::uint64_t hosts);

/// Groups of users' hosts that faults treat alike: the nodes of a role, or all clients with
/// processes.
class fault_pools {
 public:
  /// `has_processes`: users' processes run on the hosts of the clients.
  fault_pools(const host_counts& hosts, bool has_processes);

  [[nodiscard]] std::uint64_t all_hosts() const { return bits_of(0, hosts_); }
  /// Returns the hosts of each pool that has several guests.
  [[nodiscard]] std::vector<std::uint64_t> clusters_of_guests() const;
  /// Whether a drawn fault of this kind can hit one of them.
  [[nodiscard]] bool can_hit(fault_kind kind) const;
  /// Returns `drawn`, aimed at some of these hosts. Requires: `can_hit(drawn.kind)`.
  [[nodiscard]] fault aim(prng& rng, const fault& drawn) const;
  /// Adds faults of those `limits.kinds` that can hit them.
  void add_faults(prng rng, plan_limits limits, fault_plan& plan) const;

 private:
  struct pool {
    std::uint64_t hosts = 0;
    bool are_nodes = true;
    bool has_disk_damage = false;
    bool are_guests = false;

    [[nodiscard]] bool takes(fault_kind kind) const;
  };

  void limit_damage_to_minorities(std::vector<fault>& faults) const;

  std::vector<pool> pools_;
  std::size_t hosts_;
  bool has_cluster_;
};

/// Lets the crashes of users' programs that wait for a file call fall into any call, and adds power
/// cuts during the recovery from some crashes.
void aim_at_file_calls(prng rng, const plan_limits& limits, fault_plan& plan);

}  // namespace atomix::sim
