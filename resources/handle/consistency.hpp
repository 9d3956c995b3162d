// SPDX-License-Identifier: Apache-2.0
/// \file What a query may return, and what a failed call says about its effect.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <string>

namespace atomix {

/// How fresh the answer of a query is.
enum class consistency : std::uint8_t {
  atomic,      ///< linearizable: at least as new as everything completed before the call
  sequential,  ///< never older than what this session has seen
  local,       ///< whatever the asked node has applied
};

/// What a caller may conclude from a call.
enum class certainty : std::uint8_t {
  done,      ///< it took effect
  not_done,  ///< it did not and never will
  unknown,   ///< timed out, or the session ended in flight: it may yet take effect
};

/// Classifies any status that this library returns: ok is `done`, a status made by
/// `unknown_outcome` is `unknown`, and every other error is `not_done`.
[[nodiscard]] certainty certainty_of(const absl::Status& status);

/// The key of the payload that `unknown_outcome` sets.
inline constexpr const char* unknown_outcome_payload = "atomix/unknown-outcome";

/// Marks `status` (not ok) as a failure of a call that may have taken effect.
[[nodiscard]] absl::Status unknown_outcome(absl::Status status);

/// The error in a machine's reply to a command. Its outcome is unknown if the machine has thrown an
/// exception, or its answer was too large to be sent.
[[nodiscard]] absl::Status error_of_reply(absl::StatusCode code, const std::string& text);

/// Marks `status` (not ok) as a refusal because too many calls of this client are under way.
[[nodiscard]] absl::Status too_many_at_once(absl::Status status);
/// Whether `status` has the mark of `too_many_at_once`. Such a call may be repeated later.
[[nodiscard]] bool is_too_many_at_once(const absl::Status& status);

}  // namespace atomix
