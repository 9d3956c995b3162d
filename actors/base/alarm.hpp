// SPDX-License-Identifier: Apache-2.0
/// \file An actor's single wake-up timer. CAF's delayed messages cannot be cancelled, so each alarm
/// has a number by which an outdated one is recognized.
#pragma once

#include <caf/actor_clock.hpp>

#include <chrono>
#include <cstdint>

namespace atomix::actors {

/// The current time by the actor's own clock.
template <class Self>
[[nodiscard]] std::uint64_t now_ms(Self* self) {
  const auto since = self->clock().now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(since).count());
}

class alarm {
 public:
  using time_point = caf::actor_clock::time_point;

  /// Schedules `Ring{number}` for `to`, the actor itself, at `due`. Does nothing if an alarm is
  /// already set for that time or earlier.
  template <class Ring, class Self, class Actor>
  void set(Self self, const Actor& to, time_point due) {
    if (is_set_ && due_ <= due) return;
    is_set_ = true;
    due_ = due;
    self->scheduled_send(to, due, Ring{++number_});
  }
  /// The due time of the alarm that was set last.
  [[nodiscard]] time_point due() const { return due_; }
  /// Returns whether `ring` is the alarm that was set last, and clears the alarm if so.
  template <class Ring>
  [[nodiscard]] bool rings(const Ring& ring) {
    if (ring.alarm != number_) return false;
    is_set_ = false;
    return true;
  }

 private:
  bool is_set_ = false;
  time_point due_;
  std::uint64_t number_ = 0;
};

}  // namespace atomix::actors
