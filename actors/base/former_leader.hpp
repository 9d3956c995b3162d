// SPDX-License-Identifier: Apache-2.0
/// \file The refusal of a request that only the leader can serve, by a member that no longer leads.
#pragma once

#include <absl/status/status.h>
#include <absl/strings/match.h>

#include <string>

namespace atomix::actors {

/// The text is part of the protocol: only by it do clients tell this refusal from others.
inline constexpr const char* refusal_of_follower = " does not lead";

[[nodiscard]] inline absl::Status refusal_by_follower(const std::string& member) {
  return absl::FailedPreconditionError(member + refusal_of_follower);
}

/// For a caller that has looked for the leader, and repeats its request after `unavailable`.
/// Returns that code if the leader has changed since, and else `answer`.
[[nodiscard]] inline absl::Status repeatable_if_leader_changed(const absl::Status& answer) {
  const bool has_changed =
      absl::IsFailedPrecondition(answer) && absl::EndsWith(answer.message(), refusal_of_follower);
  return has_changed ? absl::UnavailableError(answer.message()) : answer;
}

}  // namespace atomix::actors
