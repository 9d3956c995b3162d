// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/coordinator.hpp"

#include "actors/base/caf_logger.hpp"
#include "actors/base/line_printer.hpp"

#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/group.hpp>
#include <caf/make_actor.hpp>
#include <caf/message_handler.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduled_actor.hpp>

#include <chrono>
#include <utility>

namespace atomix::sim {
namespace {

sim_time nanoseconds_of(caf::actor_clock::time_point t) {
  const auto since = std::chrono::duration_cast<std::chrono::nanoseconds>(t.time_since_epoch());
  return static_cast<sim_time>(since.count());
}

}  // namespace

caf::actor_clock::time_point actor_timers::now() const noexcept {
  const auto shown = static_cast<std::int64_t>(time_.local(world_.now_for_actor()));
  return time_point{std::chrono::nanoseconds{shown}};
}

void actor_timers::set_ordinary_timeout(
    time_point t, caf::abstract_actor* self, caf::atom_value type, std::uint64_t id) {
  base::set_ordinary_timeout(t, self, type, id);
  arm();
}
void actor_timers::set_multi_timeout(
    time_point t, caf::abstract_actor* self, caf::atom_value type, std::uint64_t id) {
  base::set_multi_timeout(t, self, type, id);
  arm();
}
void actor_timers::set_request_timeout(
    time_point t, caf::abstract_actor* self, caf::message_id id) {
  base::set_request_timeout(t, self, id);
  arm();
}
void actor_timers::schedule_message(
    time_point t, caf::strong_actor_ptr receiver, caf::mailbox_element_ptr content) {
  base::schedule_message(t, std::move(receiver), std::move(content));
  arm();
}
void actor_timers::schedule_message(
    time_point t, caf::group target, caf::strong_actor_ptr sender, caf::message content) {
  base::schedule_message(t, std::move(target), std::move(sender), std::move(content));
  arm();
}

void actor_timers::arm() {
  if (schedule_.empty()) return;
  const sim_time due = time_.global(nanoseconds_of(schedule_.begin()->first));
  if (due < armed_) wake_at(due);
}

void actor_timers::wake_at(sim_time due) {
  // This event supersedes one that was posted for a later timer, which will then do nothing.
  armed_ = due;
  world_.at(due, owner_, [this, number = ++wakes_] {
    if (number == wakes_) wake();
  });
}

void actor_timers::wake() {
  if (world_.is_in_turn(owner_)) return wake_at(world_.now() + 100 * microsecond);
  armed_ = ~sim_time{0};
  while (!schedule_.empty() && schedule_.begin()->first <= now())
    fire_one();
  arm();
}

void actor_timers::fire_one() {
  const auto first = schedule_.begin();
  const auto due = std::move(first->second);
  if (due->backlink != actor_lookup_.end()) actor_lookup_.erase(due->backlink);
  schedule_.erase(first);
  world_.mix(trace_kind::timer, owner_, static_cast<std::uint64_t>(due->subtype));
  ship(*due);
}

coordinator::coordinator(
    caf::actor_system& system, world& w, process_id owner, const local_clock& time)
    : base(system), world_(w), owner_(owner), timers_(w, owner, time), unit_(&system, *this) {}

coordinator& coordinator::of(caf::actor_system& system) {
  return dynamic_cast<coordinator&>(system.scheduler());
}

void coordinator::enqueue(caf::resumable* what) {
  if (killed_) {
    left_.push_back(what);
    return;
  }
  if (what->subtype() == caf::resumable::scheduled_actor) {
    auto* launched = static_cast<caf::scheduled_actor*>(what);
    const auto id = static_cast<std::size_t>(launched->id());
    if (seen_.size() <= id) seen_.resize(id + 1);
    if (!seen_[id]) seen_[id] = caf::weak_actor_ptr{launched->ctrl()};
    const bool may_starve =
        starvation_ && world_.now() >= punctual_until_ && starvation_->actor == launched->name();
    if (may_starve && starvation_->rng.chance(1, 2))
      return run_later(what, starvation_->rng.below(starvation_->longest));
  }
  world_.make_runnable(owner_, *this, what);
}

void coordinator::run_later(caf::resumable* what, sim_duration delay) {
  delayed_.push_back(what);
  punctual_until_ = world_.now() + 2 * delay;
  world_.after(delay, owner_, [this, what] {
    std::erase(delayed_, what);
    world_.make_runnable(owner_, *this, what);
  });
}

void coordinator::resume(caf::resumable* what) {
  actors::forget_caf_logger();
  switch (what->resume(&unit_, 1)) {
    case caf::resumable::resume_later:
      if (killed_) return enqueue(what);
      world_.make_runnable(owner_, *this, what);  // a starved actor keeps up with its mailbox
      break;
    case caf::resumable::done:
    case caf::resumable::awaiting_message:
      caf::intrusive_ptr_release(what);
      break;
    case caf::resumable::shutdown_execution_unit:
      break;
  }
}

void coordinator::start() {
  caf::actor_config config{&unit_};
  utility_actors_[printer_id] = caf::make_actor<actors::line_printer, caf::actor>(
      system().next_actor_id(), system().node(), &system(), config);
}

void coordinator::stop() {
  kill_all();
  utility_actors_[printer_id] = nullptr;
}

void coordinator::kill_all() {
  if (!killed_) {
    killed_ = true;
    // This destroys the held events. Their destructors may wake actors, which adds to `left_`.
    const std::vector<caf::resumable*> runnable = world_.end_process(owner_);
    left_.insert(left_.end(), runnable.begin(), runnable.end());
    left_.insert(left_.end(), delayed_.begin(), delayed_.end());
    delayed_.clear();
  }
  // Finishing one actor may wake others, but no actor runs any more: their wake-ups end in `left_`.
  for (std::size_t i = 0; i < seen_.size(); ++i) {
    const auto alive = caf::actor_cast<caf::strong_actor_ptr>(seen_[i]);
    if (!alive) continue;
    auto* actor = static_cast<caf::scheduled_actor*>(caf::actor_cast<caf::abstract_actor*>(alive));
    actor->context(&unit_);
    actor->quit(caf::exit_reason::kill);
    actor->finalize();
  }
  seen_.clear();
  timers_.cancel_all();
  release_left();
}

void coordinator::release_left() {
  while (!left_.empty()) {
    caf::resumable* const what = left_.back();
    left_.pop_back();
    caf::intrusive_ptr_release(what);
  }
}

}  // namespace atomix::sim
