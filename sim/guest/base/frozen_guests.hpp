// SPDX-License-Identifier: Apache-2.0
/// \file Forks the simulator together with all its guests. tracing/frozen_guests.cpp does that.
#pragma once

#include <absl/status/statusor.h>
#include <sys/types.h>

#include <chrono>
#include <memory>

namespace atomix::guest {

class frozen_guests {
 public:
  frozen_guests() = default;
  frozen_guests(const frozen_guests&) = delete;
  frozen_guests& operator=(const frozen_guests&) = delete;
  virtual ~frozen_guests() = default;

  /// Returns 0 in the child, whose guests go on where these stand, and its id in the parent. The
  /// parent must reap the child, and the guests that end in it. A child that cannot trace its
  /// guests exits. Errors: resource_exhausted.
  [[nodiscard]] virtual absl::StatusOr<pid_t> fork() = 0;
  /// The processor time that these guests have used.
  [[nodiscard]] virtual std::chrono::nanoseconds cpu_time() const = 0;
};

/// Call it between two steps of the world. The guests of this process must never run again.
/// Errors: failed_precondition – a fork could not repeat what they would do. The message says why.
[[nodiscard]] absl::StatusOr<std::unique_ptr<frozen_guests>> freeze_guests();

}  // namespace atomix::guest
