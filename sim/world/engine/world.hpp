// SPDX-License-Identifier: Apache-2.0
/// \file The simulated world: virtual time, processes, and what runs next.
/// Knows nothing of networks, disks or Raft; those are built on `at` and `make_runnable`.
#pragma once

#include "sim/world/engine/event_queue.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/engine/trace.hpp"

#include "raft/base/prng.hpp"

#include <caf/fwd.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

class program_environment;
class recorder;

/// Runs one message of an actor. Implemented by the scheduler of a process.
class actor_runner {
 public:
  actor_runner() = default;
  actor_runner(const actor_runner&) = delete;
  actor_runner& operator=(const actor_runner&) = delete;
  virtual ~actor_runner() = default;
  virtual void resume(caf::resumable* what) = 0;
};

/// Owned and used by one thread. Two worlds with the same seed, given the same calls, have the
/// same trace.
class world {
 public:
  explicit world(std::uint64_t seed);
  world(const world&) = delete;
  world& operator=(const world&) = delete;

  [[nodiscard]] sim_time now() const { return now_; }
  /// A generator for the caller alone; depends on the seed and `name` only, so that what one
  /// part draws does not shift what another sees.
  [[nodiscard]] prng rng_for(std::string_view name) const;

  [[nodiscard]] process_id add_process(std::string name);
  [[nodiscard]] const std::string& name_of(process_id who) const;
  /// A generator for one life of a host: depends on its name and on how often it has lived.
  [[nodiscard]] prng rng_of_life(process_id who, std::string_view purpose) const;
  [[nodiscard]] bool is_alive(process_id who) const;
  /// Marks the process as a user's. `environment` must live until the process ends.
  void set_environment(process_id who, program_environment& environment) {
    entry(who).environment = &environment;
  }
  /// Null for a process that is not a user's, or has ended.
  [[nodiscard]] program_environment* environment_of(process_id who) const {
    return entry(who).environment;
  }
  /// Drops the process's events, now and later. Its runnable actors are handed back: the caller
  /// owns one reference of each.
  [[nodiscard]] std::vector<caf::resumable*> end_process(process_id who);
  /// A paused process runs nothing and receives nothing until `unpause`; then everything arrives at
  /// once.
  void pause(process_id who);
  void unpause(process_id who);
  /// The actors of a stalled process do not run until `unstall`: their messages queue up. Its
  /// events go on, as its other threads would.
  void stall(process_id who);
  void unstall(process_id who);
  [[nodiscard]] bool is_stalled(process_id who) const { return entry(who).stalled; }
  /// Requires: the process is stalled.
  [[nodiscard]] sim_time stalled_since(process_id who) const { return entry(who).stalled_at; }
  /// A clock that runs only while the process is not paused. Compare its values only within one
  /// life.
  [[nodiscard]] sim_time time_awake(process_id who) const {
    const process_entry& one = entry(who);
    return (one.paused ? one.paused_at : now_) - one.slept;
  }
  /// Whether the process is paused or stalled, or has not yet caught up with what arrived
  /// meanwhile.
  [[nodiscard]] bool is_behind(process_id who) const { return entry(who).behind; }
  /// Whether the process would do something now if it were not paused or stalled.
  [[nodiscard]] bool is_held_up(process_id who) const;

  /// From now on events happen at multiples of this only, so that many coincide.
  /// Requires: at least 1.
  void set_grain(sim_duration grain) { grain_ = grain; }
  /// From now on a process is busy for about this long with each step of an actor. What arrives
  /// meanwhile queues up, so that more of its actors have something to do at once.
  void set_step_time(sim_duration each) { step_time_ = each; }
  /// Charges `time` to the running actor. Its process does nothing else meanwhile.
  void spend(sim_duration time) { spent_ += time; }
  /// Like `spend`, for a blocking call. Outside the step of an actor it takes no time.
  void block_for(sim_duration time) { spent_ += is_in_actor_step_ ? time : 0; }
  /// The end of the last step in which the process spent time.
  [[nodiscard]] sim_time blocked_until(process_id who) const { return entry(who).blocked_until; }
  /// Sets the time that a machine takes to visit one element: see `note_visits`.
  void set_visit_time(sim_duration each) { visit_time_ = each; }
  /// Returns the time of the visits in this step since the last call.
  [[nodiscard]] sim_duration take_time_of_visits() const;
  /// Runs `work` as another thread of the process would: returns its time, and does not spend it.
  [[nodiscard]] sim_duration time_apart(const std::function<void()>& work);
  /// `now` plus the time that the running actor has spent.
  [[nodiscard]] sim_time now_for_actor() const { return now_ + spent_; }
  /// Whether the process has spent time, and its actors have not become idle since. Its timers wait
  /// for that, as those of a reactor do.
  [[nodiscard]] bool is_in_turn(process_id who) const { return entry(who).steps_in_turn != 0; }
  /// Runs `what` at that moment (now, if it has passed) unless `owner` has ended by then.
  void at(sim_time when, process_id owner, action what);
  void after(sim_duration wait, process_id owner, action what) {
    at(now_ + wait, owner, std::move(what));
  }
  /// Events of one moment run in the order in which they were scheduled. This keeps a place in that
  /// order for `schedule_at_place`.
  [[nodiscard]] std::uint64_t keep_place() { return queue_.keep_place(); }
  /// See `event_queue::push_at_place`.
  void schedule_at_place(std::uint64_t place, action schedules) {
    queue_.push_at_place(place, std::move(schedules));
  }
  /// Runs `what` between two steps, once `count` more actors have run (including the caller, if it
  /// is one). So a crash can interrupt a sequence of steps, but not a step: an actor that runs must
  /// not be destroyed.
  void after_actor_steps(std::uint64_t count, action what);
  /// `what` is null for a runner that does not schedule actors.
  void make_runnable(process_id who, actor_runner& runner, caf::resumable* what);

  /// Runs one randomly chosen runnable actor, or else the next event.
  /// Returns false if nothing will ever happen again.
  bool step();
  /// Runs until `end`. Afterwards the time is `end`, unless `stuck` or `halted`.
  void run_until(sim_time end);
  /// The process whose actor or event is running; none between steps.
  [[nodiscard]] process_id running() const { return running_; }
  /// Runs `work` on behalf of a process. Its helper threads do disk work this way, inside an event
  /// of the world.
  void run_for(process_id who, const std::function<void()>& work) {
    const process_id before = std::exchange(running_, who);
    work();
    running_ = before;
  }
  /// Stops the world: `run_until` returns after the current step.
  void halt() { halted_ = true; }
  /// Halts once `count` events and steps of actors have happened.
  void halt_at(std::uint64_t count) { halt_at_ = count; }
  [[nodiscard]] bool halted() const { return halted_; }
  /// Whether the actors keep running without any time passing.
  [[nodiscard]] bool stuck() const { return steps_at_this_moment_ > stuck_after; }

  [[nodiscard]] sim::trace& trace() { return trace_; }
  /// Adds an event to the trace. `text` is only called if the text is needed.
  template <class Text>
  void note(trace_kind kind, process_id who, std::uint64_t fingerprint, Text text) {
    trace_.add(stamp(kind, who), fingerprint, text);
  }
  /// Adds an event to the hash of the trace only.
  void mix(trace_kind kind, process_id who, std::uint64_t fingerprint) {
    trace_.add(stamp(kind, who), fingerprint);
  }
  /// Adds a line to the text of the trace only.
  void remark(trace_kind kind, std::string text, process_id who = {}) {
    trace_.print(stamp(kind, who), std::move(text));
  }

  /// `r` records the run and its trace, until `end_recording`.
  template <class Recorder>
  void record(Recorder& r) {
    recorder_ = &r;
    trace_.listen(std::bind_front(&Recorder::line, &r));
  }
  void end_recording() {
    recorder_ = nullptr;
    trace_.listen(nullptr);
  }
  /// Null if the run is not recorded.
  [[nodiscard]] recorder* recording() const { return recorder_; }

  [[nodiscard]] std::uint64_t actor_steps() const { return actor_steps_; }
  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  static constexpr std::uint64_t stuck_after = 2'000'000;

  struct runnable {
    actor_runner* runner;
    caf::resumable* what;
  };
  /// Each process has its own generator for scheduling, so that the progress of one does not change
  /// what another draws.
  struct process_entry {
    std::string name;
    std::uint64_t life = 0;  // counts the lives of that name, from 1
    prng pick{0};
    std::uint64_t turn = 0;  // the runnable process with the smallest turn is next
    bool alive = true;
    bool paused = false;
    bool stalled = false;
    bool behind = false;
    std::uint64_t pauses = 0;  // counts pauses and stalls
    sim_time stalled_at = 0;
    sim_time paused_at = 0;
    sim_duration slept = 0;  // the total length of earlier pauses
    bool busy = false;
    sim_time blocked_until = 0;
    program_environment* environment = nullptr;
    unsigned steps_in_turn = 0;      // the steps that may still run before its timers
    std::deque<action> held_events;  // in the order in which they were due
    /// Held events come before any actor runs, because after a pause a reactor first reads all
    /// sockets.
    bool reads_held_events = false;
    std::vector<runnable> actors;  // the actors that have messages
    [[nodiscard]] bool can_run() const {
      return alive && !paused && !stalled && !busy && !reads_held_events && !actors.empty();
    }
  };

  struct interruption {
    std::uint64_t steps_left = 0;
    action what;
  };

  [[nodiscard]] process_id next_to_run() const;
  void run_one_actor(process_id who);
  void catch_up(process_id who, std::uint64_t pause);
  void interrupt();
  void set_ready(process_id who);
  void keep_busy(process_id who);
  void set_idle(process_id who);
  [[nodiscard]] trace_stamp stamp(trace_kind kind, process_id who) const {
    return {now_, actor_steps_ + events_, kind, who, entry(who).name};
  }
  [[nodiscard]] process_entry& entry(process_id who) { return *processes_[who.value()]; }
  [[nodiscard]] const process_entry& entry(process_id who) const {
    return *processes_[who.value()];
  }

  std::uint64_t seed_;
  sim_duration grain_ = 1;
  sim_duration step_time_ = 0;
  sim_duration visit_time_ = 0;
  sim_time now_ = 0;
  sim_duration spent_ = 0;  // in this step
  event_queue queue_;
  std::vector<process_id> ready_;  // processes with actors that may run, not paused
  std::vector<std::unique_ptr<process_entry>> processes_;  // by id; the first is the world itself
  std::map<std::string, std::uint64_t> lives_;             // by name
  std::vector<interruption> interruptions_;
  std::uint64_t actor_steps_ = 0;
  std::uint64_t events_ = 0;
  std::uint64_t steps_at_this_moment_ = 0;
  process_id running_;
  bool is_in_actor_step_ = false;
  bool halted_ = false;
  std::uint64_t halt_at_ = ~std::uint64_t{0};
  sim::trace trace_;
  recorder* recorder_ = nullptr;  // defined in a higher layer
};

}  // namespace atomix::sim
