// SPDX-License-Identifier: Apache-2.0
/// \file Wakes a program by events of the world, at the world's time. So it also serves a world
/// that follows real time. The program goes on while the actors of its process are stalled.
#pragma once

#include "actors/program/loop_alarm.hpp"
#include "sim/world/engine/world.hpp"

#include <memory>

namespace atomix::sim {

class event_alarm final : public actors::loop_alarm {
 public:
  event_alarm(world& w, process_id owner) : world_(w), owner_(owner) {}

  [[nodiscard]] duration now() const override { return duration{world_.now()}; }

  void set(duration due) override {
    if (armed_ != nullptr && *armed_ <= due) return;
    armed_ = std::make_shared<duration>(due);
    world_.at(static_cast<sim_time>(due.count()), owner_, [this, armed = std::weak_ptr{armed_}] {
      if (armed.expired()) return;
      armed_.reset();
      ring();
    });
  }

 private:
  world& world_;
  const process_id owner_;
  std::shared_ptr<duration> armed_;  // the time of the only event that counts
};

}  // namespace atomix::sim
