// SPDX-License-Identifier: Apache-2.0
/// \file Shrinks a failure to the places that it needs. The ordinary shrinker is poor at that,
/// because the removal of one hold moves all that follows.
#pragma once

#include "sim/testing/campaign/shrinking.hpp"

#include <functional>
#include <optional>

namespace atomix::testing {

/// Runs a scenario. Returns nothing once the time for shrinking is over.
using limited_run = std::function<std::optional<run_outcome>(const sim::scenario&)>;

/// Removes the placed faults that have not fired. That does not change the run.
[[nodiscard]] failure without_idle_faults(failure failed);

/// Returns a scenario that fails in the same way. All its placed faults fire.
[[nodiscard]] failure shrink_places(failure failed, const limited_run& run_one);

}  // namespace atomix::testing
