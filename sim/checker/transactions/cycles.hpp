// SPDX-License-Identifier: Apache-2.0
/// \file Finds the cycles that a level of isolation forbids. Nothing here is recursive, and all
/// takes linear time, so there is no time limit.
///
/// Snapshot isolation allows a cycle if two of its rw edges are adjacent (Fekete et al. 2005). So
/// its graph has two copies of each vertex: rw leads only from copy 0 to copy 1, and the other
/// edges lead from both copies to copy 0 (Cerone and Gotsman 2016).
#pragma once

#include "sim/checker/transactions/dependency.hpp"

#include <vector>

namespace atomix::checker {

/// Returns the graph without the edges that are on no cycle at any level.
[[nodiscard]] dependency_graph cyclic_part(const dependency_graph& all);

[[nodiscard]] bool has_cycle(const dependency_graph& all, const isolation& level);

/// Returns a short cycle, without helpers, in which no transaction occurs twice. Vertices from
/// `transactions` on are helpers. Empty: there is none.
[[nodiscard]] std::vector<dependency> short_cycle(
    const dependency_graph& all, const isolation& level, std::size_t transactions);

}  // namespace atomix::checker
