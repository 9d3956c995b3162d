// SPDX-License-Identifier: Apache-2.0
/// \file The deadline until which a client may rely on what a session or a lease holds.
#pragma once

#include "resources/handle/alarm_clock.hpp"
#include "resources/handle/future.hpp"
#include "resources/handle/listening.hpp"

#include "raft/base/forks.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

namespace atomix {

/// Readers compare it with the clock on their own thread, so a stalled event loop cannot prolong
/// it. Once any of them has seen it pass, it never moves again.
/// Thread-safe. Requires: owned by a shared pointer.
class grant_deadline : public std::enable_shared_from_this<grant_deadline> {
 public:
  grant_deadline(std::shared_ptr<alarm_clock> clock, std::uint64_t until_ms)
      : clock_(std::move(clock)), until_ms_(until_ms) {}

  /// Reads the clock. Lock-free.
  [[nodiscard]] bool has_passed();
  /// Whether `has_passed` has returned true on any thread. Does not read the clock.
  [[nodiscard]] bool was_seen_passed() const { return until_ms_ == passed; }
  /// Whether the deadline has neither passed nor ended. False in a forked child. Lock-free.
  [[nodiscard]] bool holds();

  /// Moves the deadline. Returns false if it is too late: see `was_seen_passed`.
  bool extend(std::uint64_t until_ms);
  /// Ends the deadline without calling listeners, because the event loop reports the loss itself.
  void end();

  /// Calls `listener` off the event loop once the deadline has passed, unless the result is
  /// destroyed first.
  [[nodiscard]] listening on_passed(std::function<void()> listener);

 private:
  static constexpr std::uint64_t passed = 0;

  /// Requires: the mutex is held.
  void set_alarm();
  void on_alarm();
  void forget(std::uint64_t id);

  const std::shared_ptr<alarm_clock> clock_;
  const fork_mark made_;
  std::atomic<std::uint64_t> until_ms_;
  std::atomic<bool> has_ended_ = false;
  std::mutex mutex_;  // guards all below
  std::map<std::uint64_t, std::function<void()>> listeners_;
  std::uint64_t last_id_ = 0;
  bool has_alarm_ = false;
};

namespace resources {

/// Returns the future of `ended`, which fails with `why` as soon as `deadline` no longer holds. The
/// timer notices that, or any reader that looks earlier. A null deadline always holds.
[[nodiscard]] future<void> failing_at(
    const std::shared_ptr<grant_deadline>& deadline,
    const promise<void>& ended,
    const absl::Status& why);

}  // namespace resources
}  // namespace atomix
