// SPDX-License-Identifier: Apache-2.0
/// \file Draws the aimed faults of a run from the atlas. A run has one style of them, because all
/// at once would leave a system no time to work.
#pragma once

#include "sim/testing/search/atlas.hpp"
#include "sim/testing/search/style_gains.hpp"

#include <set>

namespace atomix::testing {

struct aiming_limits {
  /// The user's kinds of faults. Nodes are only killed, paused and so on if one of them does that.
  std::set<sim::fault_kind> kinds;
  bool keeps_faults = false;            ///< the ordinary faults come from a plan
  sim::sim_duration longest_fault = 0;  ///< see `options::longest_fault`
};

struct aimed_run {
  sim::scenario what;
  aiming_style style = aiming_style::ordinary_faults;
};

/// Returns the scenario with placed faults, and perhaps without its ordinary ones. The result
/// depends only on the arguments.
[[nodiscard]] aimed_run with_aimed_faults(
    sim::scenario drawn, const atlas& known, const style_gains& gains, const aiming_limits& limits);

}  // namespace atomix::testing
