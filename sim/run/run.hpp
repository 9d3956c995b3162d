// SPDX-License-Identifier: Apache-2.0
/// \file One run of the simulator: a system under test, a fault plan, the checks. The result
/// depends only on the options.
#pragma once

#include "sim/run/run_options.hpp"
#include "sim/run/run_report.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/run/system_under_test.hpp"

namespace atomix::sim {

/// Returns the scenario that is drawn from these options.
[[nodiscard]] scenario scenario_of(const run_options& options);
/// Draws a scenario and runs it. Stops at the first violation.
[[nodiscard]] run_report run(const run_options& options);
/// Runs the given scenario. Only the system, the limits and the trace settings of `options` apply.
[[nodiscard]] run_report run(const scenario& what, const run_options& options);

}  // namespace atomix::sim
