// SPDX-License-Identifier: Apache-2.0
/// \file The production scheduler: one thread runs sockets, timers and actors (the simulator's twin
/// is sim/world/engine/coordinator.hpp). Asio's `io_context` is the loop; CAF's runnable actors are
/// drained in it.
///
///   turn := wait for a socket, completion or timer -> ready sockets and completions
///           -> actors until none is runnable (or a bound) -> writes -> due timers
#pragma once

#include "actors/base/own_replica.hpp"

#include <caf/detail/simple_actor_clock.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <asio/io_context.hpp>

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace atomix::actors {

/// A clock that keeps running while the host is suspended: a process that wakes must know that
/// its sessions are over.
[[nodiscard]] std::chrono::nanoseconds time_since_boot() noexcept;

class reactor_clock final : public caf::detail::simple_actor_clock {
 public:
  [[nodiscard]] time_point now() const noexcept override { return time_point{time_since_boot()}; }
  [[nodiscard]] bool empty() const { return schedule_.empty(); }
  [[nodiscard]] time_point next_due() const { return schedule_.begin()->first; }
  /// Timers may be all that keeps an actor alive, and an actor that ends asks for its timers.
  void cancel_all() override {
    actor_lookup_.clear();
    const auto last = std::exchange(schedule_, {});
  }
};

/// The wall clock, for times that users name. No timeout depends on it.
[[nodiscard]] std::chrono::system_clock::time_point time_of_day();

class reactor final : public caf::scheduler::abstract_coordinator {
 public:
  reactor(caf::actor_system& system, asio::io_context& loop);

  /// While `jobs` is not zero, the loop polls for a moment before it sleeps.
  ///
  /// A fast sync takes 100 us; putting the processor to sleep and waking it costs as much, and far
  /// more on virtual machines (4 ms where the completion's interrupt waits for the next timer
  /// tick).
  void poll_while(const std::atomic<int>& jobs) { jobs_ = &jobs; }

  /// Calls `task` after the actors of this turn. Only for the actors' thread.
  void at_end_of_turn(std::function<void()> task) { deferred_.push_back(std::move(task)); }

  enum class outcome { paused, stopped };
  /// Runs turns on the calling thread, which is the actors' thread meanwhile. After a pause, any
  /// thread may call it again.
  outcome run();
  /// These two make `run` return after a whole turn. Any thread may call them.
  void request_pause();
  void request_stop();
  [[nodiscard]] bool is_here() const { return std::this_thread::get_id() == thread_; }
  /// Runs what is runnable now, without sleeping: for winding down after `run`.
  void drain();
  [[nodiscard]] const std::shared_ptr<actor_lock>& turn_lock() const { return lock_; }

  void enqueue(caf::resumable* what) override;
  reactor_clock& clock() noexcept override { return clock_; }
  [[nodiscard]] bool detaches_utility_actors() const override { return false; }
  void start() override;
  /// Ends actors that wait to run or that only a timer keeps alive. May be called again.
  void stop() override;

 private:
  class unit final : public caf::execution_unit {
   public:
    explicit unit(reactor& owner) : caf::execution_unit(&owner.system()), owner_(owner) {}
    void exec_later(caf::resumable* what) override { owner_.enqueue(what); }

   private:
    reactor& owner_;
  };

  void run_actors();
  void take_foreign();
  void end_turn();
  /// Returns whether a timer is due.
  bool await_events();
  /// Sleeps until something happens. Returns false, without polling the sockets, if there is work
  /// to do.
  bool sleep();
  bool poll_for_jobs();

  asio::io_context& loop_;
  unit unit_;
  reactor_clock clock_;
  std::atomic<std::thread::id> thread_;
  std::deque<caf::resumable*> runnable_;
  std::deque<std::function<void()>> deferred_;
  unsigned lone_turns_ = 0;  // turns since an extra poll of the sockets last found anything
  std::mutex mutex_;         // guards `foreign_`
  std::vector<caf::resumable*> foreign_;  // made runnable by other threads
  std::atomic<bool> awake_{true};         // false: `enqueue` from outside must wake the loop
  bool pausing_ = false;
  std::atomic<bool> stopping_{false};
  const std::atomic<int>* jobs_ = nullptr;
  const std::shared_ptr<actor_lock> lock_ = std::make_shared<actor_lock>();
};

}  // namespace atomix::actors
