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
  std::size_t jobs = 1;  ///< number of concurrent children
  std::chrono::milliseconds hang_limit{0};
  std::function<run_outcome(std::size_t)> play;  ///< runs in a child
  /// Gets the number of the first run that has not ended.
  std::function<void(std::size_t)> on_wait;
  /// Gets the outcomes in the order of the runs.
  std::function<void(std::size_t, run_outcome)> take;
};

/// Plays the runs, and returns after `take` has got the first run that fails or differs. The number
/// of jobs changes nothing but the time.
/// Errors: resource_exhausted – not even one child can start.
[[nodiscard]] absl::Status play_in_children(const parallel_runs& runs);

/// Plays one run, and suppresses its standard error. Errors: as `play_in_children`.
[[nodiscard]] absl::StatusOr<run_outcome> play_in_child(
    const std::function<run_outcome()>& play, std::chrono::milliseconds hang_limit);

}  // namespace atomix::testing
