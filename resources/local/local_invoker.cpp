// SPDX-License-Identifier: Apache-2.0
#include "resources/local/local_invoker.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/deletion_notice.hpp"
#include "resources/host/wait_table.hpp"
#include "resources/machine/state_hash.hpp"

#include <absl/cleanup/cleanup.h>
#include <absl/status/status.h>

#include <algorithm>

namespace atomix {
namespace {

// The longest step of time between keep-alives, and between entries that machines see.
constexpr std::uint64_t step_ms = 100;

absl::Status ended_status() {
  return absl::FailedPreconditionError("The session has ended. Open a new one.");
}

}  // namespace

void local_invoker::command(const resource_name& resource, std::string operation, completion done) {
  withdrawable_command(resource, std::move(operation), std::move(done), {});
}

void local_invoker::withdrawable_command(
    const resource_name& resource, std::string operation, completion done, const withdrawal& how) {
  if (absl::Status met = how.condition ? how.condition() : absl::OkStatus(); !met.ok())
    return done(std::move(met));
  local_replica::call made{this, resource, std::move(operation), std::move(done), how.unless_held};
  replica_->enqueue([this, c = std::move(made)] { replica_->command(c); });
}

void local_invoker::query(
    const resource_name& resource, std::string operation, consistency, completion done) {
  replica_->enqueue(
      [this, c = local_replica::call{this, resource, std::move(operation), std::move(done)}] {
        replica_->query(c);
      });
}

listener_id local_invoker::listen(const std::string& resource, event_listener listener) {
  last_listener_ = last_listener_.next();
  listeners_.emplace(last_listener_, std::pair{resource, std::move(listener)});
  return last_listener_;
}

listener_id local_invoker::watch_state(state_listener listener) {
  last_listener_ = last_listener_.next();
  watchers_.emplace(last_listener_, listener);
  listener(state_);
  return last_listener_;
}

void local_invoker::forget(listener_id listener) {
  listeners_.erase(listener);
  watchers_.erase(listener);
}

void local_invoker::call_after(std::chrono::milliseconds delay, const std::function<void()>& then) {
  const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(delay.count(), 1));
  replica_->timers_.emplace(later(replica_->now_, ms), then);
}

void local_invoker::enter(session_state state) {
  state_ = state;
  // A watcher may add and remove others.
  const auto watchers = watchers_;
  for (const auto& each : watchers) {
    if (!watchers_.contains(each.first)) continue;
    resources::run_callback({"A session state listener"}, [&] { each.second(state); });
  }
}

void local_invoker::deliver(const resources::session_event& event) {
  events_seen_ = event.number;
  const auto listeners = listeners_;
  for (const auto& [id, entry] : listeners) {
    if (entry.first != event.resource || !listeners_.contains(id)) continue;
    const event_listener& listener = entry.second;
    resources::run_callback(
        {"A listener", event.resource}, [&] { listener(event.index, event.event.view()); });
  }
}

local_replica::local_replica(resources::machine_registry registry)
    : planner_(resources::without_default_pauses(std::move(registry))),
      waits_(std::make_shared<resources::wait_table>()) {}

std::shared_ptr<local_invoker> local_replica::connect(std::uint64_t timeout_ms) {
  std::shared_ptr<local_invoker> session{new local_invoker{*this, services_}};
  session->timeout_ms_ = timeout_ms;
  invokers_.push_back(session);
  enqueue([this, session] { open(*session); });
  return session;
}

void local_replica::reopen(const std::shared_ptr<local_invoker>& session) {
  enqueue([this, session] { open(*session); });
}

void local_replica::open(local_invoker& session) {
  index_ = index_.next();
  session.id_ = sessions_.open(index_, {}, session.timeout_ms_, now_);
  session.sequence_ = session.events_seen_ = 0;
  run_closings({});
  session.enter(session_state::connected);
}

void local_replica::advance(std::uint64_t ms) {
  enqueue([this, ms] { pass_time(ms); });
}

// After timers of clients, their calls run before more time passes.
void local_replica::pass_time(std::uint64_t ms) {
  const auto is_due = [this] {
    return !timers_.empty() && timers_.begin()->first <= now_;
  };
  while (ms > 0 && !is_due()) {
    const std::uint64_t step = std::min(
        {ms, step_ms, timers_.empty() ? ms : timers_.begin()->first.value() - now_.value()});
    ms -= step;
    index_ = index_.next();
    now_ = later(now_, step);
    time_of_day_ms_ += step;
    const std::vector<session_id> ended = sessions_.advance(now_);
    keep_alive();
    run_closings(ended);
    notify_ended(ended, session_state::expired);
    tell_time_of_day();
  }
  while (is_due())
    resources::run_callback({"A timer"}, timers_.extract(timers_.begin()).mapped());
  if (ms > 0) advance(ms);
}

std::chrono::system_clock::time_point local_replica::time_of_day() const {
  return std::chrono::system_clock::time_point{std::chrono::milliseconds{time_of_day_ms_}};
}

void local_replica::set_time_of_day(std::chrono::system_clock::time_point time) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch());
  enqueue([this, ms] {
    time_of_day_ms_ = static_cast<std::uint64_t>(std::max<std::int64_t>(ms.count(), 0));
    tell_time_of_day();
  });
}

void local_replica::tell_time_of_day() {
  const auto is_due = [this](const auto& each) {
    const auto awaited = each.second->awaited_time_of_day();
    return awaited && *awaited <= time_of_day_ms_;
  };
  if (std::ranges::none_of(hosts_, is_due)) return;
  index_ = index_.next();
  const resources::task told{
      resources::task_kind::time_of_day, index_, {}, 0, {}, 0, {}, time_of_day_ms_};
  for (const auto& [name, host] : hosts_)
    run_host(name, *host, std::vector<resources::task>(host->hears_time_of_day() ? 1 : 0, told));
  remove_obsolete();
  deliver_events();
}

void local_replica::expire(const std::shared_ptr<local_invoker>& session) {
  enqueue([session] { session->enter(session_state::suspended); });
  // The session may have sent something just now, so its whole timeout has to pass.
  advance(std::max(session->timeout_ms_, resources::session_table::timeout_ms_min));
}

void local_replica::close(const std::shared_ptr<local_invoker>& session) {
  enqueue([this, session] {
    index_ = index_.next();
    if (!sessions_.close(session->id_)) return;
    run_closings({session->id_});
    notify_ended({session->id_}, session_state::closed);
  });
}

std::uint64_t local_replica::state_hash() const {
  resources::hashing_walk hash;
  hash.number(sessions_.state_hash());
  for (const auto& [name, host] : hosts_) {
    hash.bytes(name);
    hash.bytes(host->type_name());
    hash.number(host->state_hash());
  }
  return hash.value();
}

// A call inside a completion or listener runs after it, so no reply overtakes another.
void local_replica::enqueue(std::function<void()> work) {
  waiting_.push_back(std::move(work));
  if (working_) return;
  working_ = true;
  const absl::Cleanup rest = [this] {
    working_ = false;
  };
  while (!waiting_.empty()) {
    const std::function<void()> next = std::move(waiting_.front());
    waiting_.pop_front();
    // The events of a command follow its completion.
    if (!resources::try_callback({"A completion"}, next).ok()) deliver_events();
    release_queries();
  }
}

void local_replica::release_queries() {
  for (const std::uint64_t wait : waits_->take_woken(now_.value()))
    waiting_.emplace_back([this, wait] { query(parked_.extract(wait).mapped(), wait); });
}

void local_replica::command(const call& c) {
  if (const absl::Status refused = check(c); !refused.ok()) return c.done(refused);
  absl::StatusOr<outcome> reply = apply(c);
  c.done(std::move(reply));
  deliver_events();
  tell_time_of_day();
}

void local_replica::query(const call& c, std::uint64_t wait) {
  const auto first_touch = waits_->remove(wait);
  // Events are delivered with the command that caused them.
  if (c.operation == until_events_are_handled) return c.done(outcome{index_, {}});
  if (const absl::Status refused = check(c); !refused.ok()) return c.done(refused);
  auto to = planner_.plan_query(
      directory_, {c.resource.name, c.resource.type}, c.from->id_, now_, c.operation);
  if (std::holds_alternative<resources::resource_number>(to)) {
    to = hosts_.at(c.resource.name)->query_again(c.from->id_, now_, c.operation, first_touch);
    name_failures(std::get<resources::query_result>(to), c.resource.name);
  }
  auto& found = std::get<resources::query_result>(to);
  if (found.awaited != nullptr && wait == 0) {
    parked_.emplace(waits_->add(c.resource.name, *found.awaited, now_.value()), c);
    return;
  }
  if (found.code != absl::StatusCode::kOk) return c.done(absl::Status(found.code, found.error));
  c.done(outcome{index_, std::move(found.result)});
}

absl::Status local_replica::check(const call& c) const {
  if (c.resource.name.empty()) return resources::command_planner::missing_name();
  return sessions_.contains(c.from->id_) ? absl::OkStatus() : ended_status();
}

absl::StatusOr<outcome> local_replica::apply(const call& c) {
  index_ = index_.next();
  local_invoker& from = *c.from;
  const std::uint64_t sequence = ++from.sequence_;
  if (sessions_.admit(from.id_, sequence, index_, now_).verdict != resources::admission::fresh)
    return ended_status();
  const std::string& name = c.resource.name;
  const resources::call_target target{name, c.resource.type};
  const resources::task work{
      resources::task_kind::command, index_, from.id_, sequence, shared_bytes{c.operation}};
  const auto host = c.unless_held && c.operation.empty() ? hosts_.find(name) : hosts_.end();
  const bool is_refused = host != hosts_.end() && host->second->type_name() == target.type
                          && host->second->has_grants();
  resources::command_plan plan = is_refused
                                     ? resources::command_planner::refuse_deletion(target, work)
                                     : planner_.plan(directory_, target, work, now_);
  plan.work.used_revision = used_revision_;
  if (plan.created != nullptr) hosts_.emplace(name, std::move(plan.created));
  if (plan.work.kind == resources::task_kind::deleted) {
    run_host(name, *hosts_.at(name), {plan.work});
    hosts_.erase(name);
    waits_->reset(name);
    for (const session_id user : plan.users)
      sessions_.publish(user, index_, resources::deletion_notices_of(name), std::string{});
  }
  resources::task_reply reply = plan.reply ? *std::move(plan.reply) : run_command(name, plan.work);
  sessions_.complete(from.id_, {sequence, index_, reply.code, {}, {}});
  if (reply.code != absl::StatusCode::kOk) return error_of_reply(reply.code, reply.error);
  return outcome{reply.index, std::move(reply.result)};
}

void local_replica::keep_alive() {
  for (const auto& session : invokers_) {
    if (session->state_ != session_state::connected) continue;
    static_cast<void>(
        sessions_.keep_alive(session->id_, session->sequence_, session->events_seen_, now_));
  }
}

// The other resources see the entry too, so that their timers fire.
resources::task_reply local_replica::run_command(
    const std::string& name, const resources::task& command) {
  resources::task_reply reply;
  for (const auto& [each, host] : hosts_) {
    auto replies =
        run_host(each, *host, std::vector<resources::task>(each == name ? 1 : 0, command));
    if (!replies.empty()) reply = std::move(replies.front());
  }
  remove_obsolete();
  return reply;
}

void local_replica::run_closings(const std::vector<session_id>& ended) {
  std::vector<resources::task> tasks;
  tasks.reserve(ended.size());
  for (const session_id session : ended) {
    directory_.end_session(session);
    tasks.push_back({resources::task_kind::session_closed, index_, session, 0, {}});
  }
  for (const auto& [name, host] : hosts_)
    run_host(name, *host, tasks);
  remove_obsolete();
  deliver_events();
}

void local_replica::remove_obsolete() {
  std::erase_if(hosts_, [this](const auto& each) {
    if (!each.second->is_obsolete()) return false;
    directory_.remove(*directory_.find(each.first));
    return true;
  });
}

std::vector<resources::task_reply> local_replica::run_host(
    const std::string& name, resources::machine_host& host, std::vector<resources::task> tasks) {
  using resources::clock_mark;
  const auto clock = std::make_shared<const std::vector<clock_mark>>(1, clock_mark{index_, now_});
  resources::batch_results results = host.run({clock, std::move(tasks)});
  name_failures(results, name);
  waits_->touch(name, results.touched);
  used_revision_ = std::max(used_revision_, results.retired_revision);
  for (resources::machine_failure& failure : results.failures)
    failures_.push_back(std::move(failure.text));
  for (resources::task_event& event : results.events)
    sessions_.publish(event.to, event.index, name, std::move(event.event));
  return std::move(results.replies);
}

void local_replica::deliver_events() {
  const auto invokers = invokers_;
  for (const auto& session : invokers) {
    if (session->state_ != session_state::connected) continue;
    for (const auto& event : sessions_.events_after(session->id_, session->events_seen_))
      session->deliver(event);
  }
}

void local_replica::notify_ended(const std::vector<session_id>& ended, session_state how) {
  for (const session_id id : ended) {
    for (const auto& session : std::vector(invokers_))
      if (session->id_ == id) session->enter(how);
  }
}

}  // namespace atomix
