// SPDX-License-Identifier: Apache-2.0
/// \file Measures for how long writes are unavailable when the leader is lost.
#pragma once

#include "actors/launch/local_cluster.hpp"

#include <absl/status/statusor.h>

#include <chrono>
#include <cstddef>
#include <vector>

namespace atomix::tools {

/// For each trial: signals the leader (SIGTERM, SIGKILL or SIGSTOP), and measures from the signal
/// to the first acknowledged write that was issued after it. Then the member comes back, and all
/// get in sync. Returns the durations in the order of the trials.
[[nodiscard]] absl::StatusOr<std::vector<std::chrono::microseconds>> measure_failover(
    launch::local_cluster& cluster, int signal, std::size_t trials);

}  // namespace atomix::tools
