// SPDX-License-Identifier: Apache-2.0
/// \file A timer that one thread waits for, and that others postpone without waking that thread.
#pragma once

#include <chrono>

namespace atomix::actors {

/// `wait` may run concurrently with the other calls, which need an external lock.
class watchdog_timer {
 public:
  watchdog_timer() = default;
  watchdog_timer(const watchdog_timer&) = delete;
  watchdog_timer& operator=(const watchdog_timer&) = delete;
  ~watchdog_timer();

  /// Must succeed before any other call. False if the process has no file descriptor left.
  [[nodiscard]] bool open();
  /// Sets the timer to expire after between one and two times `least`. The range saves most system
  /// calls.
  void postpone(std::chrono::nanoseconds least);
  void expire_now();
  [[nodiscard]] bool is_due() const { return due_ <= std::chrono::steady_clock::now(); }
  void wait() const;

 private:
  void expire_after(std::chrono::nanoseconds delay);

  int descriptor_ = -1;
  std::chrono::steady_clock::time_point due_;  // never later than the expiry set in the kernel
};

}  // namespace atomix::actors
