// SPDX-License-Identifier: Apache-2.0
/// \file One run of the simulator: a system under test, a fault plan, the checks. The result
/// depends only on the options.
#pragma once

#include "sim/run/run_options.hpp"
#include "sim/run/run_report.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/run/system_under_test.hpp"

#include <functional>
#include <optional>

namespace atomix::sim {

/// A moment at which a run of guests learns how it goes on.
struct branch_point {
  sim_duration at = 0;  ///< after the guests are ready
  /// Returns the scenario of the whole run, or nothing to end it. At 0, its calls and its faults
  /// may differ from those so far, except for a crash in a first start. Later, it may only have
  /// further faults behind the present ones, which start after that moment.
  std::function<std::optional<scenario>()> await;
};

/// Returns the scenario that is drawn from these options.
[[nodiscard]] scenario scenario_of(const run_options& options);
/// Draws a scenario and runs it. Stops at the first violation.
[[nodiscard]] run_report run(const run_options& options);
/// Runs the given scenario. Only the system, the limits and the trace settings of `options` apply.
[[nodiscard]] run_report run(const scenario& what, const run_options& options);
/// Begins with `trunk`, and ends as a run of the branch's scenario from its start would.
/// Requires: the system has guests and no cluster. The run learns, and is not recorded.
[[nodiscard]] run_report run(
    const scenario& trunk, const run_options& options, const branch_point& branch);

}  // namespace atomix::sim
