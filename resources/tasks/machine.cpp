// SPDX-License-Identifier: Apache-2.0
// Tasks, from their submission to their end. Workers and tries are in machine_workers.cpp, times of
// day in machine_timetable.cpp, and queries in machine_queries.cpp.
#include "resources/tasks/machine.hpp"

#include "instrumentation/limit.hpp"

#include <algorithm>
#include <utility>

namespace atomix::resources::tasks {
namespace {

proto::Count count(std::size_t tasks) {
  proto::Count reply;
  reply.set_tasks(tasks);
  return reply;
}

proto::Ended failure(const std::string& reason) {
  proto::Ended event;
  event.set_failed(true);
  event.set_reason(reason);
  return event;
}

}  // namespace

// --- Submissions -----------------------------------------------------------------------------

void machine::apply(commit_context& c, const proto::Submit& op) {
  add(c, {op.content(), op.reports() ? c.session() : session_id{}, 0, {}, {}}, 0, {});
}

void machine::apply(commit_context& c, const proto::Schedule& op) {
  if (c.version() < 2 || op.at_ms() == 0) return submit(c, op, op.delay_ms(), {});
  submit(c, op, op.own_delay_ms(), {op.at_ms()});
}

void machine::apply(commit_context& c, const proto::Plan& op) {
  submit(c, op, op.delay_ms(), {op.at_ms(), op.every_ms()});
}

// The limits are checked first, so that a refusal removes nothing.
void machine::apply(commit_context& c, const proto::Replace& op) {
  if (op.key().empty())
    return c.fail(absl::InvalidArgumentError("Only a task with a key can replace another."));
  const auto known = keys_.find(op.key());
  if (known == keys_.end()) return submit(c, op, op.delay_ms(), {op.at_ms(), op.every_ms()});
  const index_t number = known->second;
  const auto old = tasks_.find(number);
  const bool is_done = old == tasks_.end();
  const std::size_t bytes =
      bytes_ - (is_done ? 0 : old->second.content.size()) + op.content().size();
  if (tasks_.size() - (is_done ? 0 : 1) >= count_limit(backlog_items_max)
      || bytes > bytes_limit(backlog_bytes_max))
    return c.fail(backlog_is_full("The list of tasks has", backlog_items_max));
  const auto planned = plans_.find(number);
  const bool both_repeat =
      op.every_ms() != 0 && planned != plans_.end() && planned->second.every_ms != 0;
  if (both_repeat && reschedule(number, op)) {
    bytes_ = bytes;
    tasks_.change(old).content = op.content();
    return repeat(c, number, op.reports());
  }
  if (is_done) {
    c.cancel(number.value());
    done_keys_.erase(number);
  } else {
    cancel(c, old);
  }
  add(c,
      {op.content(), op.reports() ? c.session() : session_id{}, 0, {}, op.key()},
      op.delay_ms(),
      {op.at_ms(), op.every_ms()});
}

template <class Operation>
void machine::submit(
    commit_context& c, const Operation& op, std::uint64_t delay_ms, const plan& when) {
  if (op.key().size() > key_bytes_max) {
    return c.fail(
        absl::InvalidArgumentError(
            absl::StrCat("The key of a task has at most ", key_bytes_max, " bytes.")));
  }
  if (const auto known = keys_.find(op.key()); known != keys_.end())
    return repeat(c, known->second, op.reports());
  if (!op.key().empty() && keys_.size() >= count_limit(backlog_items_max))
    return c.fail(backlog_is_full("The list of keys of tasks has", backlog_items_max));
  add(c,
      {op.content(), op.reports() ? c.session() : session_id{}, 0, {}, op.key()},
      delay_ms,
      when);
}

void machine::add(commit_context& c, task added_task, std::uint64_t delay_ms, const plan& when) {
  if (tasks_.size() >= count_limit(backlog_items_max)
      || bytes_ + added_task.content.size() > bytes_limit(backlog_bytes_max))
    return c.fail(backlog_is_full("The list of tasks has", backlog_items_max));
  const index_t number = c.index();
  bytes_ += added_task.content.size();
  if (!added_task.key.empty()) keys_[added_task.key] = number;
  added_task.never_began = c.version() >= 2;
  tasks_.insert(tasks_.end(), {number, std::move(added_task)});
  proto::Submitted reply;
  reply.set_task(number.value());
  reply.set_is_scheduled(when.next_ms != 0 || when.every_ms != 0);
  c.reply(reply);
  if (reply.is_scheduled()) plans_.insert(plans_.end(), {number, when});
  if (delay_ms > 0) {
    delayed_.insert(number);
    return c.schedule(number.value(), later(c.now(), delay_ms));
  }
  release(number);
  assign(c);
}

void machine::repeat(commit_context& c, index_t number, bool reports) {
  proto::Submitted reply;
  reply.set_task(number.value());
  if (c.version() >= 2 && tasks_.contains(number)) {
    reply.mutable_known()->set_stage(stage_of(number));
    reply.mutable_known()->set_reason(tasks_.at(number).reason);
  } else if (c.version() >= 2) {
    reply.mutable_known()->set_is_done(true);
  }
  c.reply(reply);
  if (!reports) return;
  const bool has_failed = failed_.contains(number);
  if (tasks_.contains(number) && !has_failed) {
    repeaters_[{number, c.index()}] = c.session();
    return;
  }
  proto::Ended event = has_failed ? failure(tasks_.at(number).reason) : proto::Ended{};
  event.set_task(number.value());
  event.set_request(c.index().value());
  c.publish(c.session(), encode_op<events>(event));
}

void machine::put_first(commit_context& c, index_t number) {
  if (c.version() == 0 || tasks_.at(number).tries == 0) return waiting_.push_front(number);
  retries_.insert(number);
}

void machine::on_timer(commit_context& c, timer_key key) {
  const index_t number{key};
  if (key == holding_timer) {
    is_holding_ = false;
    const worker_id worker = idle_.front();
    idle_.pop_front();
    give(c, retries_.extract(retries_.begin()).value(), worker);
  } else if (const auto done = done_keys_.find(number); done != done_keys_.end()) {
    keys_.erase(done->second);
    done_keys_.erase(done);
  } else if (delayed_.erase(number) == 0) {
    exceed_limit(c, number);
  } else if (tasks_.at(number).tries == 0) {
    release(number);
  } else {
    retries_.insert(number);
  }
  assign(c);
}

// --- Ends of tasks ---------------------------------------------------------------------------

void machine::fail(
    commit_context& c, index_t number, std::string_view reason, std::uint64_t pause_ms) {
  const auto which = tasks_.find(number);
  tasks_.change(which).reason = reason.substr(0, reason_bytes_max);
  if (which->second.tries >= tries_max()) {
    report(c, which, failure(which->second.reason));
    const auto planned = plans_.find(number);
    if (planned != plans_.end() && planned->second.is_due) return end_run(number);
    failed_.insert(number);
    return;
  }
  if (pause_ms == 0) return put_first(c, number);
  delayed_.insert(number);
  c.schedule(number.value(), later(c.now(), pause_ms));
}

void machine::report(commit_context& c, all_tasks::iterator which, proto::Ended how) {
  const index_t number = which->first;
  how.set_task(number.value());
  how.set_never_began(which->second.never_began);
  const session_id submitter = std::exchange(tasks_.change(which).submitter, session_id{});
  if (!submitter.is_none()) c.publish(submitter, encode_op<events>(how));
  auto i = repeaters_.lower_bound({number, index_t{}});
  for (; i != repeaters_.end() && i->first.first == number; i = repeaters_.erase(i)) {
    how.set_request(i->first.second.value());
    c.publish(i->second, encode_op<events>(how));
  }
}

void machine::end(commit_context& c, all_tasks::iterator which, const proto::Ended& how) {
  report(c, which, how);
  forget_plan(which->first);
  keys_.erase(which->second.key);
  bytes_ -= which->second.content.size();
  tasks_.erase(which);
}

std::optional<std::string> machine::without_data(std::string_view operation) {
  auto finish = decode_op_as<commands, proto::Finish>(operation);
  if (!finish || finish->reason().empty()) return std::nullopt;
  finish->clear_reason();
  return encode_op<commands>(*finish);
}

void machine::keep_key(commit_context& c, all_tasks::iterator which) {
  if (which->second.key.empty() || times_.key_ms == 0) return;
  done_keys_[which->first] = std::exchange(tasks_.change(which).key, {});
  c.schedule(which->first.value(), later(c.now(), times_.key_ms));
}

void machine::apply(commit_context& c, const proto::Cancel& op) {
  const auto which = tasks_.find(index_t{op.task()});
  c.reply(yes_or_no_reply<proto::Answer>(which != tasks_.end()));
  if (which != tasks_.end()) cancel(c, which);
}

void machine::apply(commit_context& c, const proto::CancelKey& op) {
  const auto known = keys_.find(op.key());
  proto::Cancel same;
  if (known != keys_.end()) same.set_task(known->second.value());
  apply(c, same);
}

void machine::cancel(commit_context& c, all_tasks::iterator which) {
  const index_t number = which->first;
  if (const auto owner = owners_.find(number); owner != owners_.end()) {
    const worker_id worker = owner->second;
    const phase was = phase_of(worker);
    if (was == phase::running) revoke(c, number, true);
    detach(c, number);
    if (was == phase::offered) make_idle(worker);
  } else if (
      !is_resting(number)
      && delayed_.erase(number) + retries_.erase(number) + failed_.erase(number) == 0) {
    note_visits(waiting_.size());
    waiting_.erase(std::ranges::find(waiting_, number));
  }
  c.cancel(number.value());
  end(c, which, failure("The task was cancelled."));
  assign(c);
}

template <class Operation>
std::set<index_t> machine::take_failed(const Operation& op) {
  if (!op.has_task()) return std::exchange(failed_, {});
  const bool was_there = failed_.erase(index_t{op.task()}) != 0;
  return was_there ? std::set{index_t{op.task()}} : std::set<index_t>{};
}

void machine::apply(commit_context& c, const proto::Retry& op) {
  const std::set<index_t> all = take_failed(op);
  for (const index_t number : all) {
    tasks_[number].tries = 0;
    waiting_.push_back(number);
  }
  c.reply(count(all.size()));
  assign(c);
}

void machine::apply(commit_context& c, const proto::Discard& op) {
  const std::set<index_t> all = take_failed(op);
  for (const index_t number : all)
    plans_.contains(number) ? end_run(number) : end(c, tasks_.find(number), {});
  c.reply(count(all.size()));
}

void machine::on_deleted(commit_context& c) {
  const proto::Ended deleted = failure("The list of tasks was deleted.");
  while (!tasks_.empty())
    end(c, tasks_.begin(), deleted);
  for (const auto& [worker, number] : workers_) {
    proto::Dismissed event;
    event.set_listener(worker.second);
    c.publish(worker.first, encode_op<events>(event));
  }
}

// --- The configuration -----------------------------------------------------------------------

void machine::apply(commit_context& c, const proto::Configure& op) {
  if (tries_max_ == 0) tries_max_ = op.tries_max() == 0 ? tries_default : op.tries_max();
  reply_configuration(c);
}

void machine::apply(commit_context& c, const proto::Reconfigure& op) {
  const bool has_values = op.has_tries_max() || op.has_pause_ms() || op.has_pause_max_ms()
                          || op.has_time_limit_ms() || op.has_key_lifetime_ms();
  if (!has_values || (op.only_first() && tries_max_ != 0)) return reply_configuration(c);
  if (op.has_tries_max()) tries_max_ = op.tries_max();
  tries_max_ = tries_max();
  if (op.has_pause_ms()) times_.pause_ms = op.pause_ms();
  if (op.has_pause_max_ms()) times_.pause_max_ms = op.pause_max_ms();
  if (op.has_time_limit_ms()) times_.limit_ms = op.time_limit_ms();
  if (op.has_key_lifetime_ms()) times_.key_ms = op.key_lifetime_ms();
  reply_configuration(c);
}

void machine::reply_configuration(commit_context& c) const {
  proto::Configuration reply;
  reply.set_tries_max(tries_max());
  if (c.version() >= 1) {
    reply.set_pause_ms(times_.pause_ms);
    reply.set_pause_max_ms(times_.pause_max_ms);
    reply.set_time_limit_ms(times_.limit_ms);
    reply.set_key_lifetime_ms(times_.key_ms);
  }
  c.reply(reply);
}

std::uint64_t machine::tries_max() const {
  return tries_max_ == 0 ? tries_default : tries_max_;
}

std::uint64_t machine::longest_pause_ms() const {
  return std::max(times_.pause_ms, times_.pause_max_ms);
}

std::uint64_t machine::pause_ms_after(std::uint64_t tries) const {
  const std::uint64_t longest = longest_pause_ms();
  std::uint64_t pause = times_.pause_ms;
  for (; tries > 1 && pause != 0 && pause < longest; --tries)
    pause += std::min(pause, longest - pause);
  return pause;
}

proto::Stage machine::stage_of(index_t number) const {
  if (failed_.contains(number)) return proto::FAILED;
  if (delayed_.contains(number) || is_resting(number)) return proto::DELAYED;
  return owners_.contains(number) ? proto::ASSIGNED : proto::WAITING;
}

void machine::on_loaded() {
  bytes_ = 0;
  for (const auto& [number, what] : tasks_)
    bytes_ += what.content.size();
  owners_.clear();
  for (const auto& [worker, number] : workers_)
    if (!number.is_none() && phase_of(worker) != phase::detached) owners_[number] = worker;
  load_timetable();
}

}  // namespace atomix::resources::tasks
