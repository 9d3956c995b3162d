// SPDX-License-Identifier: Apache-2.0
/// \file The scheduler and clock of one simulated process: hands its actors to the world, which
/// decides which one runs. The twin of the reactor of production.
#pragma once

#include "sim/world/engine/local_clock.hpp"
#include "sim/world/engine/world.hpp"

#include <caf/actor_control_block.hpp>
#include <caf/detail/simple_actor_clock.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <optional>
#include <string_view>
#include <vector>

namespace atomix::sim {

/// Timers of one process in its own time, which may run fast or slow. The earliest one is an event
/// of the world.
class actor_timers final : public caf::detail::simple_actor_clock {
 public:
  using base = caf::detail::simple_actor_clock;
  actor_timers(world& w, process_id owner, const local_clock& time)
      : world_(w), owner_(owner), time_(time) {}

  [[nodiscard]] time_point now() const noexcept override;
  void set_ordinary_timeout(
      time_point t, caf::abstract_actor* self, caf::atom_value type, std::uint64_t id) override;
  void set_multi_timeout(
      time_point t, caf::abstract_actor* self, caf::atom_value type, std::uint64_t id) override;
  void set_request_timeout(time_point t, caf::abstract_actor* self, caf::message_id id) override;
  void schedule_message(
      time_point t, caf::strong_actor_ptr receiver, caf::mailbox_element_ptr content) override;
  void schedule_message(
      time_point t, caf::group target, caf::strong_actor_ptr sender, caf::message content) override;

  /// Call this when the time of the next timer has changed.
  void rearm() {
    armed_ = ~sim_time{0};
    arm();
  }

 private:
  void arm();
  void wake_at(sim_time due);
  void wake();
  void fire_one();

  world& world_;
  process_id owner_;
  const local_clock& time_;
  sim_time armed_ = ~sim_time{0};  // when the scheduled event of the world fires
  std::uint64_t wakes_ = 0;        // the number of that event; earlier ones are ignored
};

/// Actors of this name are often late for a message, while the others of their process go on.
/// After each delay they are punctual for as long, so they work off what has piled up.
struct starvation {
  std::string_view actor;
  sim_duration longest = 0;
  prng rng;
};

/// Installed as the scheduler module of the process's actor system.
class coordinator final : public caf::scheduler::abstract_coordinator, public actor_runner {
 public:
  using base = caf::scheduler::abstract_coordinator;
  coordinator(caf::actor_system& system, world& w, process_id owner, const local_clock& time);

  void enqueue(caf::resumable* what) override;
  void resume(caf::resumable* what) override;
  [[nodiscard]] caf::actor_clock& clock() noexcept override { return timers_; }
  [[nodiscard]] bool detaches_utility_actors() const override { return false; }
  void start() override;
  void stop() override;
  void clock_changed() { timers_.rearm(); }
  /// Returns the scheduler of a simulated process.
  [[nodiscard]] static coordinator& of(caf::actor_system& system);
  void starve(const starvation& how) { starvation_ = how; }

  /// Kills the process: no actor runs another message, each loses its state and behaviour (so that
  /// cycles of handles are freed), every timer is gone.
  /// Requires: between two steps.
  void kill_all();

 private:
  struct unit final : caf::execution_unit {
    unit(caf::actor_system* system, coordinator& o) : caf::execution_unit(system), owner(o) {}
    void exec_later(caf::resumable* what) override { owner.enqueue(what); }
    coordinator& owner;
  };
  void release_left();
  void run_later(caf::resumable* what, sim_duration delay);

  world& world_;
  process_id owner_;
  actor_timers timers_;
  unit unit_;
  std::vector<caf::weak_actor_ptr> seen_;  // by actor id: every actor that was ever launched
  std::vector<caf::resumable*> left_;      // actors that became runnable after the end
  std::optional<starvation> starvation_;
  sim_time punctual_until_ = 0;
  std::vector<caf::resumable*> delayed_;  // starved actors that have a message
  bool killed_ = false;
};

}  // namespace atomix::sim
