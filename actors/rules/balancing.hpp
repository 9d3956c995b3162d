// SPDX-License-Identifier: Apache-2.0
/// \file Keeps a number of voters and of passive members, one change at a time. Pure.
#pragma once

#include "raft/core/entry.hpp"

#include <optional>

namespace atomix::actors {

/// See `replica_options`.
struct balance_goal {
  static constexpr std::uint64_t count_max = 1000;

  std::uint64_t quorum_hint = 0;  ///< 0: balancing is off
  std::uint64_t backup_count = 0;

  [[nodiscard]] bool is_on() const { return quorum_hint != 0; }
  friend bool operator==(const balance_goal&, const balance_goal&) = default;
};

/// The condition of a member as the leader sees it, from worst to best.
enum class fitness : std::uint8_t {
  gone,  ///< silent or without new entries for too long, stopping, or to be removed
  silent,
  running,
  caught_up,
  leading,
};

/// Returns the next configuration, or nothing if no change is needed or possible. A voter loses its
/// vote only to a passive member that has caught up, or because there are too many.
/// Requires: `c` is not joint, and `members` has its voters. Spares that are missing from `members`
///           are left alone.
[[nodiscard]] std::optional<raft::configuration> rebalance(
    raft::configuration c, const balance_goal& goal, const std::map<node_id, fitness>& members);

}  // namespace atomix::actors
