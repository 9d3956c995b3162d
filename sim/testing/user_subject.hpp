// SPDX-License-Identifier: Apache-2.0
/// \file An experiment of the user's as the subject of a run.
#pragma once

#include "sim/service/workload/system_under_test.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/testing/result.hpp"

#include <memory>

namespace atomix::testing {

/// Returns the description of the experiment's system. Its runs add their statistics to `sums`,
/// which must outlive them.
[[nodiscard]] std::shared_ptr<const sim::system_description> describe_system(
    const experiment_maker& make, const std::shared_ptr<tally>& sums);

/// See `guest_role::prepare`. Requires: the experiment has no mistake.
[[nodiscard]] absl::Status prepare_guests(const experiment& what);

}  // namespace atomix::testing
