// SPDX-License-Identifier: Apache-2.0
/// \file Judges whether a test without a violation has covered enough.
#pragma once

#include "sim/testing/plan.hpp"
#include "sim/testing/result.hpp"
#include "sim/world/plans/fault_plan.hpp"

#include <cstdint>
#include <set>

namespace atomix::testing {

/// How much of a test was played.
enum class extent : std::uint8_t {
  campaign,  ///< a model without calls fails, and so does a `sometimes` that never held
  real_run,  ///< a model without calls fails; `sometimes` warns
  part,      ///< one seed, a replay or a shard: both warn
};

/// Adds a finding or warnings to a result that has runs and no finding.
void judge_coverage(result& r, extent played);

/// Counts the kinds that `how.faults` names as planned, and warns if no fault changed anything.
/// `kinds` is the parsed `how.faults`.
void judge_faults(result& r, const options& how, const std::set<sim::fault_kind>& kinds);

}  // namespace atomix::testing
