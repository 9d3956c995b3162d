// SPDX-License-Identifier: Apache-2.0
/// \file The clocks and timers of the processes of one node.
#pragma once

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <functional>
#include <memory>
#include <vector>

namespace atomix::guest {

/// A time or a duration, in nanoseconds.
using moment = std::int64_t;
inline constexpr moment microsecond = 1'000;
inline constexpr moment millisecond = 1'000'000;
inline constexpr moment second = 1'000'000'000;
/// Later than any run, and small enough to be added to a time of day.
inline constexpr moment never = moment{1} << 62U;

/// Throws EINVAL for a negative or malformed time.
[[nodiscard]] moment moment_of(const timespec& time);
[[nodiscard]] inline timespec timespec_of(moment time) {
  return {time / second, time % second};
}

struct timer {
  moment next = never;  ///< by the monotonic clock
  moment interval = 0;  ///< 0: it expires once
  std::function<void(std::uint64_t expiries)> on_expiry;
};

class guest_clock {
 public:
  [[nodiscard]] moment now() const { return now_; }
  [[nodiscard]] moment time_of_day() const { return now_ + day_ahead_; }
  /// Returns the time `duration` from now, or `never`.
  [[nodiscard]] moment after(moment duration) const { return std::min(never, now_ + duration); }
  [[nodiscard]] moment monotonic_of(moment time_of_day) const {
    return time_of_day >= never ? never : time_of_day - day_ahead_;
  }

  /// Never goes back. Timers that are due expire.
  void advance_to(moment later);
  void set_day_ahead(moment by) { day_ahead_ = by; }

  /// The timer runs until its last owner drops it.
  [[nodiscard]] std::shared_ptr<timer> make_timer(std::function<void(std::uint64_t)> on_expiry);
  [[nodiscard]] moment next_expiry() const;

 private:
  moment now_ = 0;
  moment day_ahead_ = 0;
  std::vector<std::weak_ptr<timer>> timers_;
};

}  // namespace atomix::guest
