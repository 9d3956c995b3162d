// SPDX-License-Identifier: Apache-2.0
/// \file Wakes a program on the actors' thread, by the actors' clock.
#pragma once

#include <caf/fwd.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <utility>

namespace atomix::actors {

class loop_alarm {
 public:
  using duration = std::chrono::nanoseconds;

  loop_alarm() = default;
  loop_alarm(const loop_alarm&) = delete;
  loop_alarm& operator=(const loop_alarm&) = delete;
  virtual ~loop_alarm() = default;

  [[nodiscard]] virtual duration now() const = 0;
  /// The alarm rings at `due` or earlier, but never inside this call. Set it again after each
  /// ring. Zero is due at once. Requires: `due` is at most an hour ahead.
  virtual void set(duration due) = 0;
  void on_ring(std::function<void()> listener) { listener_ = std::move(listener); }

 protected:
  void ring() const { listener_(); }

 private:
  std::function<void()> listener_;
};

/// An alarm that works with an actor's delayed messages.
[[nodiscard]] std::unique_ptr<loop_alarm> make_actor_alarm(caf::actor_system& system);

}  // namespace atomix::actors
