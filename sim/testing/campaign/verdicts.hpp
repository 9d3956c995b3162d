// SPDX-License-Identifier: Apache-2.0
/// \file Collects what `sim::decide` needs to know of a test's runs, and notes its decision.
#pragma once

#include "sim/run/verdict.hpp"
#include "sim/testing/campaign/totals.hpp"
#include "sim/testing/result.hpp"
#include "sim/world/plans/fault_plan.hpp"

#include <cstdint>
#include <set>
#include <string>

namespace atomix::testing {

/// How much of a test was run. Each run leaves out some programs, and `sometimes` is a claim
/// about all runs, so only a whole campaign can miss them.
enum class extent : std::uint8_t {
  campaign,  ///< each model needs a successful call, and each `sometimes` must have held
  real_run,  ///< each model needs a successful call
  part,      ///< one seed, a replay or a shard: some model needs a successful call
};

/// For runs whose faults were all given: by a scenario or a plan.
[[nodiscard]] sim::evidence evidence_of(const totals& sums);
/// For runs that drew faults from `kinds`, which is the parsed `list`. `has_plan`: they also had
/// the steps of a plan.
[[nodiscard]] sim::evidence evidence_of(
    const totals& sums,
    const std::string& list,
    const std::set<sim::fault_kind>& kinds,
    bool has_plan);

/// Adds the gaps that the sums of `r` show to `seen`, and gives `r` a finding if the verdict is
/// unknown. A finding that it has already stays.
void judge(result& r, sim::evidence seen, extent scope);

}  // namespace atomix::testing
