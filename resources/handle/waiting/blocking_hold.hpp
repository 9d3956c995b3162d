// SPDX-License-Identifier: Apache-2.0
/// \file The `hold` calls of handles: they wait for a grant, and return its guard.
#pragma once

#include "resources/handle/fenced_grant.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace atomix::resources {

/// The error of a `hold` that timed out. `what` names the resource, as in "lock 'deploy'".
[[nodiscard]] inline absl::Status not_free_within(
    const std::string& what, std::chrono::milliseconds patience) {
  return absl::DeadlineExceededError(
      "The " + what + " was not free within " + std::to_string(patience.count()) + " ms.");
}

[[nodiscard]] inline absl::StatusOr<grant_guard> wait_and_guard(
    const future<std::optional<fenced_grant>>& asked,
    const std::string& what,
    std::chrono::milliseconds patience) {
  const absl::StatusOr<std::optional<fenced_grant>> got = asked.get();
  if (!got.ok()) return got.status();
  const std::optional<fenced_grant>& grant = *got;
  if (!grant) return not_free_within(what, patience);
  return grant_guard{*grant};
}

}  // namespace atomix::resources
