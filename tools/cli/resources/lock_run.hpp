// SPDX-License-Identifier: Apache-2.0
/// \file Running a program while holding a lock, and never longer.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "tools/cli/resources/resource_verbs.hpp"

namespace atomix::tools {

struct lock_arguments : verb_arguments {
  /// How long to wait for the lock; absent: for ever.
  std::optional<std::chrono::milliseconds> wait;
  std::uint64_t token = 0;
};

/// Acquires the lock, runs the command with ATOMIX_FENCE in its environment, and releases once the
/// command and what it started have ended; only daemons, which have a session of their own, do not
/// count. If the lock might be lost, all of it gets SIGTERM, then SIGKILL before another session
/// can hold the lock. Call it before the process has threads. Returns the command's exit code; 128
/// + signal if one ended it; 127 if it was not found, 126 if it could not be executed; 75 if the
/// lock was (nearly) lost; 1 if the lock was not free in time; `a.failed` if the call failed.
[[nodiscard]] int lock_run(const lock_arguments& a);

/// Acquires the lock, prints its token and holds it until a line or the end of standard input, or a
/// signal. Same exit codes. An input that has ended before the grant is an error.
[[nodiscard]] int lock_hold(const lock_arguments& a);

}  // namespace atomix::tools
