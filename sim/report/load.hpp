// SPDX-License-Identifier: Apache-2.0
/// \file Latency and rate over the time of a run. They cover all calls, also those that the page
/// leaves out.
#pragma once

#include "sim/world/record/record.hpp"

#include <array>
#include <vector>

namespace atomix::sim {

struct load_slice {
  /// The calls that ended in this slice, by `checker::certainty`.
  std::array<std::uint64_t, 3> ended{};
  /// The median, 99th percentile and maximum of the calls that began in this slice, and succeeded.
  /// Empty if none did.
  std::vector<sim_duration> latencies;
};

/// Cuts the duration of the run into equal slices, each with ten calls or more on average.
[[nodiscard]] std::vector<load_slice> load_of(const run_record& record);

}  // namespace atomix::sim
