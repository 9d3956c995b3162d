// SPDX-License-Identifier: Apache-2.0
/// \file A timer for objects that are not actors. It fires on the actors' thread, by the actors'
/// clock, which the simulator and tests drive.
#pragma once

#include "actors/base/message_type.hpp"

#include <caf/all.hpp>

#include <functional>
#include <memory>

namespace atomix::actors {

struct timer_due {};
using timer_actor = caf::typed_actor<caf::reacts_to<timer_due>>;

class timer {
 public:
  using time_point = caf::actor_clock::time_point;

  /// Destroying the timer cancels the pending call.
  timer(caf::actor_system& system, std::function<void()> ring);

  [[nodiscard]] time_point now() const { return system_.clock().now(); }
  /// Calls `ring` once, at `due`. Does nothing while a call is pending, so it is safe to ask for a
  /// later time.
  void set(time_point due);

 private:
  caf::actor_system& system_;
  bool is_set_ = false;
  std::shared_ptr<const std::function<void()>> ring_;
  timer_actor actor_;
};

}  // namespace atomix::actors

ATOMIX_MESSAGE(timer_due)
