// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/world.hpp"

#include "instrumentation/limit.hpp"
#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

world::world(std::uint64_t seed) : seed_(seed) {
  processes_.push_back(std::make_unique<process_entry>());
}

prng world::rng_for(std::string_view name) const {
  prng mixer{seed_ ^ (std::uint64_t{crc32c(name)} << 32U)};
  return prng{mixer.next() ^ crc32c(name, 1)};
}

process_id world::add_process(std::string name) {
  const process_id added{processes_.size()};
  processes_.push_back(std::make_unique<process_entry>());
  process_entry& made = *processes_.back();
  made.life = ++lives_[name];
  made.name = std::move(name);
  made.pick = rng_of_life(added, "scheduler");
  made.turn = made.pick.next();
  return added;
}

prng world::rng_of_life(process_id who, std::string_view purpose) const {
  const process_entry& one = entry(who);
  return rng_for(absl::StrCat(std::string{purpose}, " of ", one.name, " in life ", one.life));
}

const std::string& world::name_of(process_id who) const {
  return entry(who).name;
}
bool world::is_alive(process_id who) const {
  return entry(who).alive;
}

std::vector<caf::resumable*> world::end_process(process_id who) {
  ATOMIX_CHECK(!who.is_none(), "the world itself does not end");
  process_entry& ended = entry(who);
  ended.alive = false;
  ended.environment = nullptr;
  ended.held_events.clear();
  set_idle(who);
  std::vector<caf::resumable*> left;
  left.reserve(ended.actors.size());
  for (const runnable& each : ended.actors)
    if (each.what != nullptr) left.push_back(each.what);
  ended.actors.clear();
  return left;
}

void world::pause(process_id who) {
  process_entry& one = entry(who);
  if (!one.paused) one.paused_at = now_;
  one.paused = one.behind = true;
  ++one.pauses;
  set_idle(who);
}

void world::unpause(process_id who) {
  process_entry& paused = entry(who);
  if (paused.paused) paused.slept += now_ - paused.paused_at;
  paused.paused = false;
  // Schedule one turn for each held event. Other events that are due now follow them: see `step`.
  for (std::size_t i = 0; i < paused.held_events.size(); ++i)
    at(now_, who, {});
  // In half of the cases the held events all come first. A real reactor may run actors in between.
  paused.reads_held_events = !paused.held_events.empty() && paused.pick.chance(1, 2);
  if (paused.can_run()) set_ready(who);
  catch_up(who, paused.pauses);
}

void world::stall(process_id who) {
  process_entry& one = entry(who);
  if (!one.stalled) one.stalled_at = now_;
  one.stalled = one.behind = true;
  ++one.pauses;
  set_idle(who);
}

void world::unstall(process_id who) {
  process_entry& one = entry(who);
  one.stalled = false;
  if (one.can_run()) set_ready(who);
  if (!one.paused) catch_up(who, one.pauses);
}

// Marks the process as caught up, after the events that were held for it. Only the last of several
// pauses counts.
void world::catch_up(process_id who, std::uint64_t pause) {
  at(now_, who, [this, who, pause] {
    process_entry& late = entry(who);
    if (late.pauses != pause || late.stalled) return;
    late.behind = late.busy || !late.actors.empty();
    if (!late.behind) return;
    // One step can take long: a file call of a user's program, or a replica's walk over its state.
    const sim_time from = std::max(now_, late.blocked_until);
    // Steps take no time after the faults, but the one that is under way still does.
    const sim_duration interval = step_time_ == 0 ? 10 * microsecond : step_time_ + 1;
    at(from + interval, process_id{}, [this, who, pause] { catch_up(who, pause); });
  });
}

void world::set_ready(process_id who) {
  if (std::find(ready_.begin(), ready_.end(), who) == ready_.end()) ready_.push_back(who);
}

void world::set_idle(process_id who) {
  std::erase(ready_, who);
}

void world::at(sim_time when, process_id owner, action what) {
  const sim_time next = (when + grain_ - 1) / grain_ * grain_;
  queue_.push({std::max(next, now_), owner.value(), std::move(what)});
}

bool world::is_held_up(process_id who) const {
  const process_entry& one = entry(who);
  return (one.paused || one.stalled) && !(one.held_events.empty() && one.actors.empty());
}

void world::after_actor_steps(std::uint64_t count, action what) {
  if (count == 0 && running_.is_none()) return what();
  interruptions_.push_back({std::max<std::uint64_t>(count, 1), std::move(what)});
}

void world::interrupt() {
  for (interruption& each : interruptions_)
    --each.steps_left;
  // An interruption may add further ones while it runs.
  for (std::size_t i = 0; i < interruptions_.size();) {
    if (interruptions_[i].steps_left != 0) {
      ++i;
      continue;
    }
    const auto due = interruptions_.begin() + static_cast<std::ptrdiff_t>(i);
    action what = std::move(due->what);
    interruptions_.erase(due);
    what();
  }
}

void world::make_runnable(process_id who, actor_runner& runner, caf::resumable* what) {
  process_entry& owner = entry(who);
  ATOMIX_CHECK(owner.alive, "actors of a process that has ended do not run");
  owner.actors.push_back({&runner, what});
  if (owner.actors.size() == 1 && owner.can_run()) set_ready(who);
}

process_id world::next_to_run() const {
  return *std::min_element(ready_.begin(), ready_.end(), [&](process_id a, process_id b) {
    const process_entry& one = entry(a);
    const process_entry& other = entry(b);
    return one.turn != other.turn ? one.turn < other.turn : a < b;
  });
}

void world::run_one_actor(process_id who) {
  process_entry& owner = entry(who);
  const std::size_t index = owner.pick.below(owner.actors.size());
  owner.turn = owner.pick.next();
  const runnable next = owner.actors[index];
  owner.actors[index] = owner.actors.back();
  owner.actors.pop_back();
  if (owner.actors.empty()) set_idle(who);
  ++actor_steps_;
  ++steps_at_this_moment_;
  mix(trace_kind::actor, who, index);
  static_cast<void>(take_visits());  // discard the visits that checks have made
  running_ = who;
  is_in_actor_step_ = true;
  next.runner->resume(next.what);
  is_in_actor_step_ = false;
  running_ = {};
  constexpr unsigned turn_steps_max = 200;
  if (spent_ != 0 && owner.steps_in_turn == 0) owner.steps_in_turn = turn_steps_max;
  if (owner.steps_in_turn != 0) --owner.steps_in_turn;
  if (owner.actors.empty()) owner.steps_in_turn = 0;
  if (step_time_ != 0 || spent_ != 0) keep_busy(who);
  if (!interruptions_.empty()) interrupt();
}

sim_duration world::take_time_of_visits() const {
  return take_visits() * visit_time_;
}

sim_duration world::time_apart(const std::function<void()>& work) {
  const sim_duration before = spent_;
  static_cast<void>(take_visits());
  work();
  return std::exchange(spent_, before) - before + take_time_of_visits();
}

void world::keep_busy(process_id who) {
  process_entry& owner = entry(who);
  owner.busy = true;
  set_idle(who);
  if (spent_ != 0) owner.blocked_until = now_ + spent_;
  const sim_time until = now_ + std::exchange(spent_, 0)
                         + owner.pick.between(1, std::max<sim_duration>(2 * step_time_, 1));
  queue_.push({until, 0, [this, who] {
                 process_entry& rested = entry(who);
                 rested.busy = false;
                 if (rested.can_run()) set_ready(who);
               }});
}

bool world::step() {
  if (!ready_.empty()) {
    // Of the events of one moment, a real reactor may read some or all before it runs an actor.
    const bool more_comes = grain_ > 1 && !queue_.empty() && queue_.next_at() <= now_;
    const process_id next = next_to_run();
    if (!more_comes || entry(next).pick.chance(1, 2)) {
      run_one_actor(next);
      return true;
    }
  }
  if (queue_.empty()) return false;
  event next = queue_.pop();
  if (next.at > now_) {
    now_ = next.at;
    steps_at_this_moment_ = 0;
  }
  process_entry& owner = entry(process_id{next.owner});
  if (!owner.alive) return true;
  const bool waits = owner.paused || !owner.held_events.empty();
  if (waits && next.run) owner.held_events.push_back(std::move(next.run));
  if (waits && !owner.paused) {
    next.run = std::move(owner.held_events.front());
    owner.held_events.pop_front();
  }
  if (owner.paused || !next.run) return true;
  ++events_;
  ++steps_at_this_moment_;
  running_ = process_id{next.owner};
  next.run();
  running_ = {};
  if (owner.reads_held_events && owner.held_events.empty()) {
    owner.reads_held_events = false;
    if (owner.can_run()) set_ready(process_id{next.owner});
  }
  return true;
}

void world::run_until(sim_time end) {
  while (!halted_ && !stuck()
         && (!ready_.empty() || (!queue_.empty() && queue_.next_at() <= end))) {
    step();
    if (actor_steps_ + events_ >= halt_at_) halted_ = true;
  }
  if (!halted_ && !stuck()) now_ = std::max(now_, end);
}

}  // namespace atomix::sim
