// SPDX-License-Identifier: Apache-2.0
/// \file The timer thread of a simulated process. It works with events of the world, so it goes on
/// while the actors are stalled, and stops while the process is paused.
#pragma once

#include "sim/world/engine/local_clock.hpp"
#include "sim/world/engine/world.hpp"

#include "resources/handle/alarm_clock.hpp"

#include <cstdint>
#include <functional>
#include <utility>

namespace atomix::sim {

class process_timer final : public alarm_clock {
 public:
  /// Keeps the references until `stop`.
  process_timer(world& w, process_id owner, const local_clock& time)
      : world_(&w), owner_(owner), time_(time) {}

  [[nodiscard]] std::uint64_t now_ms() const override {
    return world_ == nullptr ? last_ms_ : time_.local(world_->now_for_actor()) / millisecond;
  }
  void call_at(std::uint64_t due_ms, std::function<void()> then) override {
    if (world_ == nullptr) return;
    // The clock may have been stopped or slowed meanwhile.
    world_->at(time_.global(due_ms * millisecond), owner_, [this, due_ms, then = std::move(then)] {
      now_ms() < due_ms ? call_at(due_ms, then) : then();
    });
  }
  void call_aside(std::function<void()> work) override {
    if (world_ != nullptr) world_->after(0, owner_, std::move(work));
  }
  /// Call this when the process has ended. Handles may outlive both it and its world.
  void stop() {
    last_ms_ = now_ms();
    world_ = nullptr;
  }

 private:
  world* world_;  // null once it is stopped
  process_id owner_;
  const local_clock& time_;
  std::uint64_t last_ms_ = 0;
};

}  // namespace atomix::sim
