// SPDX-License-Identifier: Apache-2.0
/// \file The time to live of values and of entries of maps.
#pragma once

#include <absl/status/status.h>

#include <chrono>

namespace atomix {

/// How long written data lives, in log time; zero: forever. The data expires at most an election
/// timeout and a tick late, never early.
using time_to_live = std::chrono::milliseconds;

namespace resources {

/// The error for a write with a negative time to live.
[[nodiscard]] inline absl::Status negative_ttl() {
  return absl::InvalidArgumentError("A time to live must not be negative; zero means for ever.");
}

}  // namespace resources
}  // namespace atomix
