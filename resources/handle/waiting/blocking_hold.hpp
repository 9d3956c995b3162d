// SPDX-License-Identifier: Apache-2.0
/// \file The `hold` calls of handles: they wait for a grant, and return its guard.
#pragma once

#include "resources/handle/fenced_grant.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <utility>

namespace atomix::resources {

/// Blocks for at most `timeout` of real time, or until the answer if that is 0. `what` names the
/// resource, as in "lock 'deploy'".
/// Requires: the caller then drops `asked`, which withdraws the call and releases a late grant.
template <class Grant>
[[nodiscard]] absl::StatusOr<Grant> wait_for_grant(
    const future<std::optional<Grant>>& asked,
    const std::string& what,
    std::chrono::milliseconds timeout) {
  const auto got = timeout.count() > 0 ? asked.get_for(timeout) : std::optional{asked.get()};
  const auto within = [timeout] {
    return " within " + std::to_string(timeout.count()) + " ms";
  };
  if (!got) {
    return absl::DeadlineExceededError(
        "The " + what + " was not granted" + within()
        + ": it is not free, or the cluster is out of reach.");
  }
  if (!got->ok()) return got->status();
  const std::optional<Grant>& grant = **got;
  if (!grant) return absl::DeadlineExceededError("The " + what + " was not free" + within() + ".");
  return *grant;
}

[[nodiscard]] inline absl::StatusOr<grant_guard> wait_and_guard(
    const future<std::optional<fenced_grant>>& asked,
    const std::string& what,
    std::chrono::milliseconds timeout) {
  absl::StatusOr<fenced_grant> got = wait_for_grant(asked, what, timeout);
  if (!got.ok()) return got.status();
  return grant_guard{*std::move(got)};
}

}  // namespace atomix::resources
