// SPDX-License-Identifier: Apache-2.0
/// \file Draws the aimed faults of a run from the atlas. A run has one style of them, because all
/// at once would leave a system no time to work.
#pragma once

#include "sim/testing/search/atlas.hpp"

#include <set>

namespace atomix::testing {

struct aiming_limits {
  /// The user's kinds of faults. Nodes are only killed, paused and so on if one of them does that.
  std::set<sim::fault_kind> kinds;
  bool keeps_faults = false;  ///< the ordinary faults come from a plan
};

/// Returns the scenario with placed faults, and perhaps without its ordinary ones. The result
/// depends only on the arguments.
[[nodiscard]] sim::scenario with_aimed_faults(
    sim::scenario drawn, const atlas& known, const aiming_limits& limits);

}  // namespace atomix::testing
