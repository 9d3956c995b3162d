// SPDX-License-Identifier: Apache-2.0
/// \file Calls functions on the actors' thread, by the actors' clock.
#pragma once

#include "actors/program/loop_alarm.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Calls that are due at one moment keep their order. Destroying this object cancels all of them.
/// No function is called from within the call that schedules it.
class scheduled_calls {
 public:
  using duration = std::chrono::nanoseconds;
  using ticket = std::pair<duration, std::uint64_t>;

  explicit scheduled_calls(std::unique_ptr<loop_alarm> alarm);
  scheduled_calls(const scheduled_calls&) = delete;
  scheduled_calls& operator=(const scheduled_calls&) = delete;
  ~scheduled_calls() = default;

  [[nodiscard]] duration now() const { return alarm_->now(); }
  /// Schedules a call for an event from outside the program. No time needs to pass, so a call that
  /// is made this way must not schedule itself again.
  void soon(std::function<void()> call);
  /// Schedules a call after `wait`. Even if that is zero, some time passes, and sockets have their
  /// turn first.
  ticket after(duration wait, std::function<void()> call);
  /// Schedules `call` after `wait`. `end_timeouts` calls it early.
  ticket timeout(duration wait, std::function<void()> call);
  void cancel(const ticket& which) { timed_.erase(which); }
  /// Calls all timeouts now, except those that are added meanwhile.
  void end_timeouts();
  /// Suppresses all further calls.
  void stop() { is_stopped_ = true; }

 private:
  struct timed_call {
    std::function<void()> call;
    bool is_timeout = false;
  };

  ticket add(duration wait, timed_call what);
  void set_alarm();
  void on_ring();

  std::unique_ptr<loop_alarm> alarm_;
  std::vector<std::function<void()>> soon_;
  std::vector<std::function<void()>> running_;  // a member, so that its memory is reused
  std::map<ticket, timed_call> timed_;
  std::uint64_t count_ = 0;
  bool is_ringing_ = false;
  bool is_stopped_ = false;
};

}  // namespace atomix::actors
