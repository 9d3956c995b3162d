// SPDX-License-Identifier: Apache-2.0
/// \file Faults that hit the members of a user's cluster in turn. Independent faults merge, and
/// seldom let one member after another lead.
#pragma once

#include "sim/world/plans/node_fault_plan.hpp"

#include <optional>

namespace atomix::sim {

/// A round hits none, one or two members in one way, and the next one begins as it ends.
/// `needs_gap`: the guests get calls, of which some must be able to succeed.
/// Returns nothing if no guests form a cluster, or if the limits leave no room for a round.
[[nodiscard]] std::optional<fault_plan> draw_rounds(
    prng rng, const fault_pools& pools, const plan_limits& limits, bool needs_gap);

}  // namespace atomix::sim
