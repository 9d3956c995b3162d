// SPDX-License-Identifier: Apache-2.0
/// \file The simulated world: virtual time, processes, and what runs next.
/// Knows nothing of networks, disks or Raft; those are built on `at` and `make_runnable`.
#pragma once

#include "sim/engine/event_queue.hpp"
#include "sim/engine/time.hpp"
#include "sim/engine/trace.hpp"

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
  [[nodiscard]] prng chance_for(std::string_view name) const;

  [[nodiscard]] process_id add_process(std::string name);
  [[nodiscard]] const std::string& name_of(process_id who) const;
  /// A generator for one life of a computer: depends on its name and on how often it has lived.
  [[nodiscard]] prng chance_of_life(process_id who, std::string_view purpose) const;
  [[nodiscard]] bool is_alive(process_id who) const;
  /// Makes it a user's process. `environment` stays until the process ends.
  void set_environment(process_id who, program_environment& environment) {
    entry(who).environment = &environment;
  }
  /// Null for a process that is no user's, or has ended.
  [[nodiscard]] program_environment* environment_of(process_id who) const {
    return entry(who).environment;
  }
  /// Drops the process's events, now and later. Its runnable actors are handed back: the caller
  /// owns one reference of each.
  [[nodiscard]] std::vector<caf::resumable*> end_process(process_id who);
  /// A paused process runs nothing and hears nothing until `unpause`; then all of it at once.
  void pause(process_id who);
  void unpause(process_id who);
  /// The actors of a stalled process do not run until `unstall`: their messages queue up. Its
  /// events go on, as its other threads would.
  void stall(process_id who);
  void unstall(process_id who);
  [[nodiscard]] bool is_stalled(process_id who) const { return entry(who).stalled; }
  /// Requires: it is stalled.
  [[nodiscard]] sim_time stalled_since(process_id who) const { return entry(who).stalled_at; }
  /// A time that goes on while it is not paused; to compare within one life.
  [[nodiscard]] sim_time time_awake(process_id who) const {
    const process_entry& one = entry(who);
    return (one.paused ? one.paused_at : now_) - one.slept;
  }
  /// It is paused or stalled, or was and has not done yet what came meanwhile.
  [[nodiscard]] bool is_behind(process_id who) const { return entry(who).behind; }
  /// Whether it would do something now if it were not paused or stalled.
  [[nodiscard]] bool is_held_up(process_id who) const;

  /// From now on events happen at multiples of this only, so that many coincide.
  /// Requires: at least 1.
  void set_grain(sim_duration grain) { grain_ = grain; }
  /// From now on a process is busy for about so long with each step of an actor. What arrives
  /// meanwhile queues up, so that more of its actors have something to do at once.
  void set_step_time(sim_duration each) { step_time_ = each; }
  /// The actor that runs works for so long. Its process does nothing else meanwhile.
  void spend(sim_duration time) { spent_ += time; }
  /// The same for a blocking call. Outside the step of an actor it takes no time.
  void block_for(sim_duration time) { spent_ += is_in_actor_step_ ? time : 0; }
  /// The end of the last step in which the process spent time.
  [[nodiscard]] sim_time blocked_until(process_id who) const { return entry(who).blocked_until; }
  /// Of one element that a machine visits: see `note_visits`.
  void set_visit_time(sim_duration each) { visit_time_ = each; }
  /// What the visits in this step have taken, since the last call.
  [[nodiscard]] sim_duration take_time_of_visits() const;
  /// Runs `work` as another thread of the process would: returns its time, and does not spend it.
  [[nodiscard]] sim_duration time_apart(const std::function<void()>& work);
  /// `now`, and what the actor that runs has spent.
  [[nodiscard]] sim_time now_for_actor() const { return now_ + spent_; }
  /// Time was spent, and the actors of the process have not come to rest since. Its timers wait for
  /// that, as those of a reactor do.
  [[nodiscard]] bool is_in_turn(process_id who) const { return entry(who).steps_in_turn != 0; }
  /// Runs `what` at that moment (now, if it has passed) unless `owner` has ended by then.
  void at(sim_time when, process_id owner, action what);
  void after(sim_duration wait, process_id owner, action what) {
    at(now_ + wait, owner, std::move(what));
  }
  /// Runs `what` between two steps, once `count` more actors have run (the one that asks for it, if
  /// any, counts). So crashes come in the middle of things as well, but not of a step: an actor
  /// that runs must not be destroyed.
  void after_actor_steps(std::uint64_t count, action what);
  /// `what` is null for a runner that is no scheduler of actors.
  void make_runnable(process_id who, actor_runner& runner, caf::resumable* what);

  /// One actor that may run, picked by noise; if there is none, the next event.
  /// Returns false if nothing will ever happen again.
  bool step();
  /// Steps until `end`; time stands at `end` afterwards unless `stuck` or `halted`.
  void run_until(sim_time end);
  /// Whose actor or event runs at this moment; none between steps.
  [[nodiscard]] process_id running() const { return running_; }
  /// Disk work is done by helper threads of a process, in an event of the world.
  void run_for(process_id who, const std::function<void()>& work) {
    const process_id before = std::exchange(running_, who);
    work();
    running_ = before;
  }
  /// Nothing happens any more: `run_until` returns after the present step.
  void halt() { halted_ = true; }
  /// Halts once so many events and steps of actors have happened.
  void halt_at(std::uint64_t count) { halt_at_ = count; }
  [[nodiscard]] bool halted() const { return halted_; }
  /// Actors go on for ever without time passing.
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
  void remark(trace_kind kind, std::string text) {
    trace_.print(stamp(kind, process_id{}), std::move(text));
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
  /// Who runs next is noise of each process's own: how far one has come does not shift what another
  /// one draws.
  struct process_entry {
    std::string name;
    std::uint64_t life = 0;  // of that name, from 1
    prng pick{0};
    std::uint64_t turn = 0;  // among processes that can run the one with the smallest is next
    bool alive = true;
    bool paused = false;
    bool stalled = false;
    bool behind = false;
    std::uint64_t pauses = 0;  // and stalls
    sim_time stalled_at = 0;
    sim_time paused_at = 0;
    sim_duration slept = 0;  // before that
    bool busy = false;
    sim_time blocked_until = 0;
    program_environment* environment = nullptr;
    unsigned steps_in_turn = 0;      // that may still come before its timers
    std::deque<action> held_events;  // in the order in which they were due
    /// These come before any actor runs: after a pause a reactor reads all sockets first.
    bool reads_held_events = false;
    std::vector<runnable> actors;  // with messages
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
  recorder* recorder_ = nullptr;  // a class above this folder
};

}  // namespace atomix::sim
