// SPDX-License-Identifier: Apache-2.0
/// \file A client's clock, with a timer that does not need its event loop.
#pragma once

#include <cstdint>
#include <functional>

namespace atomix {

/// Thread-safe. It may outlive its client: then it only tells the time.
class alarm_clock {
 public:
  alarm_clock() = default;
  alarm_clock(const alarm_clock&) = delete;
  alarm_clock& operator=(const alarm_clock&) = delete;
  virtual ~alarm_clock() = default;

  /// The time that the client's actors see. Lock-free.
  [[nodiscard]] virtual std::uint64_t now_ms() const = 0;
  /// Calls `then` once `now_ms` has reached `due_ms`, never inside this call. `then` must not
  /// block.
  virtual void call_at(std::uint64_t due_ms, std::function<void()> then) = 0;
  /// Calls `work` soon, on a thread where it may block without delaying anything else.
  virtual void call_aside(std::function<void()> work) = 0;
};

}  // namespace atomix
