// SPDX-License-Identifier: Apache-2.0
/// \file When a leader asks for the next comparison, and when an outvoted member stops.
#pragma once

#include "raft/base/check.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::actors {

/// Invariant: the first verdict is never replaced.
class comparison_timer {
 public:
  using time_point = std::chrono::steady_clock::time_point;
  /// The result of writing the note; empty until the disk has answered.
  using note_outcome = std::optional<absl::Status>;

  /// Returns true at most once in `pause`.
  [[nodiscard]] bool take_turn(time_point now, std::chrono::milliseconds pause) {
    if (now < next_) return false;
    next_ = now + pause;
    return true;
  }
  /// Keeps quiet rounds to a hundredth of the time. A state that cannot be cut into slices, such as
  /// a hash table, may take long.
  void rest_after(time_point now, std::chrono::nanoseconds hashing) {
    rested_ = now + std::min<std::chrono::nanoseconds>(100 * hashing, longest_rest);
  }
  [[nodiscard]] bool has_rested(time_point now) const { return now >= rested_; }
  /// `noted` gets the outcome of writing `note::wrong_state`. Requires: this is the first verdict.
  void on_outvoted(time_point now, std::string why, std::shared_ptr<const note_outcome> noted) {
    ATOMIX_CHECK(!is_outvoted() && noted != nullptr, "a member is outvoted once, and notes it");
    outvoted_at_ = now;
    verdict_ = std::move(why);
    noted_ = std::move(noted);
  }
  [[nodiscard]] bool is_outvoted() const { return noted_ != nullptr; }
  /// Returns why this member must stop now, or ok if it need not.
  [[nodiscard]] absl::Status reason_to_stop(time_point now) const {
    if (!is_outvoted() || now < outvoted_at_ + (*noted_ ? time_to_tell : time_to_note))
      return absl::OkStatus();
    const absl::Status noted =
        noted_->value_or(absl::DeadlineExceededError("the disk does not answer"));
    if (noted.ok()) return absl::FailedPreconditionError(verdict_);
    return absl::FailedPreconditionError(
        absl::StrCat(
            verdict_,
            ". It could not note this on its disk (",
            noted.message(),
            "), so do not start it with the same data directory"));
  }

 private:
  // The delay before stopping. The other members still need this member's hashes, so that they drop
  // its snapshots.
  static constexpr std::chrono::milliseconds time_to_tell{200};
  static constexpr std::chrono::milliseconds time_to_note{2'000};
  // The measured time may include a pause of the whole process.
  static constexpr std::chrono::minutes longest_rest{1};

  time_point next_;
  time_point rested_;
  time_point outvoted_at_;
  std::string verdict_;
  std::shared_ptr<const note_outcome> noted_;
};

}  // namespace atomix::actors
