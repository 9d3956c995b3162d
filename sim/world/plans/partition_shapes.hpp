// SPDX-License-Identifier: Apache-2.0
/// \file Which pairs of hosts a partition of some shape cuts apart.
#pragma once

#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace atomix::sim {

/// Directed pairs of hosts: sender, receiver.
using host_pairs = std::vector<std::pair<host_id, host_id>>;

/// Returns the pairs that the partition `planned` blocks, ignoring its tags. `leader` is the
/// current leader, if known. The result is empty if it is not a partition, or cuts no host off.
[[nodiscard]] host_pairs blocked_by(
    const fault& planned, const host_counts& hosts, std::optional<host_id> leader);
/// Returns all pairs with `one` as sender or receiver.
[[nodiscard]] host_pairs pairs_around(host_id one, const host_counts& hosts);
/// Returns all pairs with a host of `group` as sender or receiver.
[[nodiscard]] host_pairs pairs_of_group(std::uint64_t group, const host_counts& hosts);
[[nodiscard]] host_pairs all_pairs(const host_counts& hosts);
/// Returns the host that is in all of the pairs, if there is one.
[[nodiscard]] std::optional<host_id> common_host(const host_pairs& pairs);

}  // namespace atomix::sim
