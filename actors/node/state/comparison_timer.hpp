// SPDX-License-Identifier: Apache-2.0
/// \file When a leader asks for the next comparison, and when an outvoted member stops.
#pragma once

#include "raft/base/check.hpp"

#include <absl/status/status.h>

#include <chrono>

namespace atomix::actors {

/// Invariant: the first verdict stands.
class comparison_timer {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Returns true at most once in `pause`.
  [[nodiscard]] bool take_turn(time_point now, std::chrono::milliseconds pause) {
    if (now < next_) return false;
    next_ = now + pause;
    return true;
  }
  void on_outvoted(time_point now, const absl::Status& why) {
    ATOMIX_CHECK(!why.ok(), "a verdict has a reason");
    if (verdict_.ok()) stops_at_ = now + time_to_tell;
    verdict_.Update(why);
  }
  /// Why this member must stop now; ok: it need not.
  [[nodiscard]] absl::Status reason_to_stop(time_point now) const {
    return now < stops_at_ ? absl::OkStatus() : verdict_;
  }

 private:
  // The others need its hashes, which are still on their way: they must drop its snapshots.
  static constexpr std::chrono::milliseconds time_to_tell{200};

  time_point next_;
  absl::Status verdict_;
  time_point stops_at_;
};

}  // namespace atomix::actors
