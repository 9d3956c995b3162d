// SPDX-License-Identifier: Apache-2.0
/// \file The loop of every campaign. Runs are numbered from 0, and may be run side by side.
/// Their outcomes are taken in order, so the number of jobs changes nothing but the time.
#pragma once

#include <absl/status/status.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

namespace atomix::sim {

template <class Outcome>
struct campaign_loop {
  std::uint64_t count = 0;
  std::size_t jobs = 1;
  /// Begins a run in a thread or a child process. If that fails, it is tried again after another
  /// run has ended.
  std::function<absl::Status(std::uint64_t)> start;
  /// Waits until any run ends. The argument is the first run that has not ended.
  std::function<std::pair<std::uint64_t, Outcome>(std::uint64_t)> wait;
  /// Returns false to end the campaign. Runs in progress are then left to their owner.
  std::function<bool(std::uint64_t, Outcome)> take;

  /// Errors: that of `start`, if not even one run can begin.
  [[nodiscard]] absl::Status run() const {
    std::map<std::uint64_t, Outcome> ended;  // outcomes that wait for earlier runs
    std::uint64_t started = 0;
    for (std::uint64_t next = 0; next < count; ++next) {
      while (!ended.contains(next)) {
        absl::Status begun;
        while (started < count && started - next - ended.size() < jobs
               && (begun = start(started)).ok())
          ++started;
        if (started == next) return begun;
        ended.insert(wait(next));
      }
      if (!take(next, std::move(ended.extract(next).mapped()))) break;
    }
    return absl::OkStatus();
  }
};

}  // namespace atomix::sim
