// SPDX-License-Identifier: Apache-2.0
/// \file A node's clocks in the terms of POSIX.
#pragma once

#include "sim/world/engine/program_environment.hpp"

#include <ctime>
#include <optional>

namespace atomix::testing {

/// Returns the node's time on `clock`; nothing if the simulator lacks that clock, as for CPU time.
[[nodiscard]] std::optional<sim::sim_time> virtual_time(
    const sim::program_environment& node, clockid_t clock);
/// Requires: `clock` is valid.
[[nodiscard]] sim::sim_time system_time(clockid_t clock);

/// Both conversions saturate at the largest time of `std::chrono`. A negative time counts as 0.
[[nodiscard]] sim::sim_time nanoseconds_of(const timespec& time);
[[nodiscard]] timespec timespec_of(sim::sim_time time);

}  // namespace atomix::testing
