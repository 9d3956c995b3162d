// SPDX-License-Identifier: Apache-2.0
/// \file The driver of every campaign and search, for every system. Runs are numbered from 0, and
/// may be run side by side. Their outcomes are taken in order, so the number of jobs changes
/// nothing but the time.
#pragma once

#include "sim/testing/campaign/outcome.hpp"
#include "sim/testing/campaign/progress_file.hpp"

#include <absl/status/status.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>

namespace atomix::testing {

/// Where runs execute, and when a step counts as an endless loop.
struct isolation {
  std::size_t jobs = 0;  ///< 0: in this process
  std::chrono::milliseconds hang_limit{5'000};
};

struct campaign_steps {
  /// Carries out a run, in a child process unless `isolation::jobs` is 0.
  std::function<run_outcome(std::uint64_t run)> run;
  /// Returns false to end the campaign. It gets no passed run that a signal may have cut short.
  std::function<bool(std::uint64_t run, run_outcome)> take;
  /// If set, this is called before a run begins. After an error it is called again, once another
  /// run has ended.
  std::function<absl::Status(std::uint64_t run)> prepare = {};
  /// If set, this is called with the first run that has not ended, before each wait.
  std::function<void(std::uint64_t run)> on_wait = {};
  /// If set, true ends the campaign as a signal does.
  std::function<bool()> gives_up = {};
};

/// Carries out `count` runs. With `progress`, it skips those that were loaded, and keeps the file
/// up to date. `take` may then end the campaign only at a failure, which is repeated when it
/// continues.
/// Errors: those of `prepare` and of `child_pool::start`, if not even one run can begin.
[[nodiscard]] absl::Status drive_campaign(
    std::uint64_t count,
    const isolation& where,
    const campaign_steps& steps,
    progress_file* progress = nullptr);

}  // namespace atomix::testing
