// SPDX-License-Identifier: Apache-2.0
/// \file An experiment of the user's as the subject of a run.
#pragma once

#include "sim/testing/experiment.hpp"
#include "sim/testing/result.hpp"
#include "sim/workload/system_under_test.hpp"

#include <memory>

namespace atomix::testing {

/// Begins the warning about an object that got calls and has no model.
inline constexpr const char* no_model_warning = "No model checks the calls on ";

/// Runs of it add up in `sums`, which outlives them.
[[nodiscard]] std::shared_ptr<const sim::system_description> describe_system(
    const experiment_maker& make, const std::shared_ptr<tally>& sums);

}  // namespace atomix::testing
