// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/machine.hpp"

#include "raft/base/limit.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace atomix::resources::tasks {
namespace {

// A worker may say as much as it likes; this is for people to read.
constexpr std::size_t reason_bytes_max = 1024;

proto::Count count(std::size_t tasks) {
  proto::Count reply;
  reply.set_tasks(tasks);
  return reply;
}

}  // namespace

void machine::apply(commit_context& c, const proto::Submit& op) {
  if (tasks_.size() >= count_limit(backlog_items_max)
      || bytes_ + op.content().size() > bytes_limit(backlog_bytes_max))
    return c.fail(backlog_is_full("The list of tasks has", backlog_items_max));
  bytes_ += op.content().size();
  const session_id submitter = op.reports() ? c.session() : session_id{};
  tasks_.emplace_hint(tasks_.end(), c.index(), task{op.content(), submitter, 0, {}});
  waiting_.push_back(c.index());
  proto::Submitted reply;
  reply.set_task(c.index().value());
  c.reply(reply);
  assign(c);
}

void machine::assign(commit_context& c) {
  while (!waiting_.empty() && !idle_.empty()) {
    const index_t number = waiting_.front();
    const worker_id worker = idle_.front();
    waiting_.pop_front();
    idle_.pop_front();
    workers_[worker] = number;
    task& what = tasks_.at(number);
    proto::Assigned event;
    event.set_task(number.value());
    event.set_listener(worker.second);
    event.set_tries(++what.tries);
    event.set_content(what.content);
    c.publish(worker.first, encode_op<events>(event));
  }
}

// --- Workers ---------------------------------------------------------------------------------

void machine::apply(commit_context& c, const proto::Work& op) {
  const worker_id worker{c.session(), op.listener()};
  if (!workers_.emplace(worker, index_t{}).second) return;
  idle_.push_back(worker);
  assign(c);
}

void machine::apply(commit_context& c, const proto::StopWork& op) {
  const auto worker = workers_.find({c.session(), op.listener()});
  if (worker == workers_.end()) return;
  const index_t number = worker->second;
  remove_worker(worker);
  if (number.is_none()) return;
  --tasks_.at(number).tries;
  waiting_.push_front(number);
  assign(c);
}

void machine::remove_worker(all_workers::iterator which) {
  if (which->second.is_none()) std::erase(idle_, which->first);
  workers_.erase(which);
}

void machine::apply(commit_context& c, const proto::Finish& op) {
  const auto worker = workers_.find({c.session(), op.listener()});
  const auto done = tasks_.find(index_t{op.task()});
  const bool has_it =
      worker != workers_.end() && done != tasks_.end() && worker->second == done->first;
  c.reply(yes_or_no_reply<proto::Answer>(has_it));
  if (!has_it) return;
  worker->second = {};
  idle_.push_back(worker->first);
  if (op.failed()) {
    fail(c, done->first, op.reason());
  } else {
    end(c, done, {});
  }
  assign(c);
}

void machine::fail(commit_context& c, index_t number, std::string reason) {
  const auto which = tasks_.find(number);
  reason.resize(std::min(reason.size(), reason_bytes_max));
  which->second.reason = std::move(reason);
  const std::uint64_t most = tries_max_ == 0 ? tries_default : tries_max_;
  if (which->second.tries < most) return waiting_.push_front(number);
  failed_.insert(number);
  proto::Ended event;
  event.set_failed(true);
  event.set_reason(which->second.reason);
  event.set_task(number.value());
  const session_id submitter = std::exchange(which->second.submitter, session_id{});
  if (!submitter.is_none()) c.publish(submitter, encode_op<events>(event));
}

void machine::end(commit_context& c, all_tasks::iterator which, const proto::Ended& how) {
  proto::Ended event = how;
  event.set_task(which->first.value());
  if (!which->second.submitter.is_none())
    c.publish(which->second.submitter, encode_op<events>(event));
  bytes_ -= which->second.content.size();
  tasks_.erase(which);
}

// --- Failed tasks ----------------------------------------------------------------------------

void machine::apply(commit_context& c, const proto::Configure& op) {
  if (tries_max_ == 0) tries_max_ = op.tries_max() == 0 ? tries_default : op.tries_max();
  proto::Configuration reply;
  reply.set_tries_max(tries_max_);
  c.reply(reply);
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
    tasks_.at(number).tries = 0;
    waiting_.push_back(number);
  }
  c.reply(count(all.size()));
  assign(c);
}

void machine::apply(commit_context& c, const proto::Discard& op) {
  const std::set<index_t> all = take_failed(op);
  for (const index_t number : all)
    end(c, tasks_.find(number), {});
  c.reply(count(all.size()));
}

void machine::query(query_context& c, const proto::GetCounts&) const {
  proto::Counts reply;
  reply.set_waiting(waiting_.size());
  reply.set_assigned(tasks_.size() - waiting_.size() - failed_.size());
  reply.set_failed(failed_.size());
  reply.set_workers(workers_.size());
  c.reply(reply);
}

void machine::query(query_context& c, const proto::GetFailed& op) const {
  proto::Failed reply;
  std::size_t bytes = 0;
  std::uint64_t listed = 0;
  for (auto at = failed_.upper_bound(index_t{op.after()}); at != failed_.end(); ++at) {
    if (op.limit() != 0 && listed++ == op.limit()) break;
    const task& what = tasks_.at(*at);
    bytes += what.content.size();
    if (bytes > bytes_limit(answer_bytes_max)) return c.fail(answer_too_large());
    auto& shown = *reply.add_tasks();
    shown.set_task(at->value());
    shown.set_content(what.content);
    shown.set_tries(what.tries);
    shown.set_reason(what.reason);
  }
  c.reply(reply);
}

// --- Ends ------------------------------------------------------------------------------------

void machine::on_session_closed(commit_context&, session_id session) {
  closed_.insert(session);
}

// All that end are out before their tasks are given to others. The oldest task is then the first.
void machine::settle(commit_context& c) {
  const std::set<session_id> closed = std::exchange(closed_, {});
  std::set<index_t> left;
  for (const session_id session : closed) {
    for (auto i = workers_.lower_bound({session, 0});
         i != workers_.end() && i->first.first == session;) {
      const auto worker = i++;
      if (!worker->second.is_none()) left.insert(worker->second);
      remove_worker(worker);
    }
  }
  for (auto i = left.rbegin(); i != left.rend(); ++i)
    fail(c, *i, "The worker's session ended.");
  assign(c);
}

void machine::on_deleted(commit_context& c) {
  proto::Ended deleted;
  deleted.set_failed(true);
  deleted.set_reason("The list of tasks was deleted.");
  while (!tasks_.empty())
    end(c, tasks_.begin(), deleted);
  for (const auto& [worker, number] : workers_) {
    proto::Dismissed event;
    event.set_listener(worker.second);
    c.publish(worker.first, encode_op<events>(event));
  }
}

void machine::on_loaded() {
  bytes_ = 0;
  for (const auto& [number, what] : tasks_)
    bytes_ += what.content.size();
}

}  // namespace atomix::resources::tasks
