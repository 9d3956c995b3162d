// SPDX-License-Identifier: Apache-2.0
/// \file Runs in child processes: a crash or an endless loop is a violation like any other.
#pragma once

#include "sim/testing/campaign/outcome.hpp"

#include <absl/status/statusor.h>

#include <chrono>
#include <cstddef>
#include <functional>

namespace atomix::testing {

struct parallel_runs {
  std::size_t count = 0;
  std::size_t jobs = 1;  ///< children at a time
  std::chrono::milliseconds hang_limit{0};
  std::function<run_outcome(std::size_t)> play;        ///< runs in a child
  std::function<void(std::size_t)> on_wait;            ///< this is the first run that has not ended
  std::function<void(std::size_t, run_outcome)> take;  ///< in the order of the numbers
};

/// Ends after `take` has got the first run that fails or differs. The number of jobs changes
/// nothing but the time. Errors: resource_exhausted – not even one child can start.
[[nodiscard]] absl::Status play_in_children(const parallel_runs& runs);

/// One run, whose standard error is not passed on. Errors: as above.
[[nodiscard]] absl::StatusOr<run_outcome> play_in_child(
    const std::function<run_outcome()>& play, std::chrono::milliseconds hang_limit);

}  // namespace atomix::testing
