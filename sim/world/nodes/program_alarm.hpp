// SPDX-License-Identifier: Apache-2.0
/// \file Wakes a user's program in a simulated process. To the world it is one more actor, so it
/// waits while the process is paused, stalled or busy. It needs no message of CAF.
#pragma once

#include "actors/program/loop_alarm.hpp"
#include "sim/world/engine/process.hpp"

#include <cstdint>

namespace atomix::sim {

class program_alarm final : public actors::loop_alarm, private actor_runner {
 public:
  program_alarm(world& w, const process& owner) : world_(w), owner_(owner) {}

  [[nodiscard]] duration now() const override { return duration{shown()}; }

  void set(duration due) override {
    const auto wanted = static_cast<sim_time>(due.count());
    if (wanted == 0 || wanted <= shown()) return wake();
    if (wanted >= armed_) return;
    armed_ = wanted;
    world_.at(owner_.clock().global(wanted), owner_.id(), [this, number = ++events_] {
      if (number == events_) on_clock_changed();
    });
  }

  /// Wakes the program, so that it reads its clock and sets the alarm again.
  void on_clock_changed() {
    armed_ = ~sim_time{0};
    wake();
  }

 private:
  [[nodiscard]] sim_time shown() const { return owner_.clock().local(world_.now_for_actor()); }

  void wake() {
    if (std::exchange(is_runnable_, true) || !world_.is_alive(owner_.id())) return;
    world_.make_runnable(owner_.id(), *this, nullptr);
  }

  void resume(caf::resumable* /*what*/) override {
    is_runnable_ = false;
    ring();
  }

  world& world_;
  const process& owner_;
  sim_time armed_ = ~sim_time{0};  // by the process's clock
  std::uint64_t events_ = 0;       // numbers the scheduled events; only the newest one counts
  bool is_runnable_ = false;
};

}  // namespace atomix::sim
