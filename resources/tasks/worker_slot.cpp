// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/worker_slot.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/callbacks/without_callback_queue.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/handle/serving/registration.hpp"
#include "resources/tasks/machine.hpp"
#include "resources/tasks/stalled_workers.hpp"
#include "resources/tasks/submission.hpp"

#include "instrumentation/planted.hpp"

#include <string>
#include <utility>

namespace atomix::resources::tasks {
namespace {

// A task goes back after it has waited for the thread of callbacks for once or twice this time.
constexpr std::chrono::milliseconds step_timeout{1'000};

absl::Status session_ended() {
  return absl::AbortedError("The worker's session ended.");
}

std::optional<std::chrono::system_clock::time_point> occurrence_of(const proto::Assigned& task) {
  if (task.occurrence_ms() == 0) return std::nullopt;
  return time_of_day_at(task.occurrence_ms());
}

}  // namespace

worker_slot::worker_slot(
    std::shared_ptr<invoker> by,
    resource_name tasks,
    std::shared_ptr<const task_worker::body> work,
    const std::shared_ptr<callback_queue>& thread)
    : by_(std::move(by)),
      tasks_(std::move(tasks)),
      work_(std::move(work)),
      thread_(thread),
      stalled_(stalled_workers_of(*by_, tasks_.name)) {}

future<void> worker_slot::begin(promise<void> denied) {
  denied_ = std::move(denied);
  start(by_, tasks_);
  listen_to_events();
  return enlist();
}

future<void> worker_slot::enlist() {
  proto::Work work;
  work.set_confirms(true);
  const auto on_any = [weak = std::weak_ptr{self()}](std::uint64_t worker, std::string_view event) {
    auto task = decode_as<machine::events, proto::Assigned>(event);
    const auto slot = weak.lock();
    if (slot && task && task->listener() == worker) slot->on_assigned(*std::move(task));
  };
  const std::shared_ptr<invoker> direct =
      by_->callbacks() == nullptr ? by_ : std::make_shared<without_callback_queue>(by_);
  subscription made =
      register_for<machine, proto::Dismissed>(direct, tasks_, work, proto::StopWork{}, on_any);
  made.on_denied([weak = std::weak_ptr{self()}](const absl::Status& why) {
    if (const auto slot = weak.lock()) slot->stop_denied(why);
  });
  const std::lock_guard lock{mutex_};
  std::swap(registration_, made);
  return registration_.ready();
}

// The machine has forgotten the try. If this slot registered again now, it would get a task that it
// cannot start before the handler returns.
void worker_slot::withdraw_if_busy() {
  subscription ended;  // destroyed outside the lock
  const std::lock_guard lock{mutex_};
  if (current_ == nullptr) return;
  ended = std::move(registration_);
  is_withdrawn_ = true;
}

future<void> worker_slot::finish() {
  {
    const std::lock_guard lock{mutex_};
    stops_ = true;
  }
  take_step(0) == queued_step::gone ? advance() : end_attempt();
  return finished_.get_future();
}

void worker_slot::abandon() {
  subscription ended;  // its `StopWork` gives the task back
  {
    const std::lock_guard lock{mutex_};
    stops_ = true;
    ended = std::move(registration_);
  }
  // Cancel first, so that a handler that fails because it is revoked does not use up a try.
  ended.cancel();
  if (const auto now = current())
    now->revoked.set(absl::CancelledError("The worker has given the task back."));
}

void worker_slot::on_event(index_t /*at*/, std::string_view event) {
  if (decode_as<machine::events, proto::Dismissed>(event)) {
    withdraw_if_busy();
    if (const auto now = current())
      now->revoked.set(absl::AbortedError("The list of tasks was deleted."));
    return;
  }
  const auto e = decode_as<machine::events, proto::Revoked>(event);
  const shared_attempt now = e ? current() : nullptr;
  if (!e || !now || e->listener() != now->task.listener() || e->task() != now->task.task()) return;
  now->revoked.set(
      e->is_cancelled() ? absl::CancelledError("The task was cancelled.")
                        : absl::DeadlineExceededError("The try exceeded its time limit."));
}

void worker_slot::on_state(session_state state) {
  if (state != session_state::expired && state != session_state::closed) return;
  {
    const std::lock_guard lock{mutex_};
    next_.reset();
  }
  if (state == session_state::expired) withdraw_if_busy();
  if (const auto now = current()) now->revoked.set(session_ended());
}

// Revokes the try before the registration ends, which gives the task back.
void worker_slot::on_denied(const denial_notice& notice) {
  if (const auto now = current()) now->revoked.set(notice.error());
}

void worker_slot::stop_denied(const absl::Status& why) {
  if (!planted(bug::denied_worker_keeps_task)) static_cast<void>(finish());
  denied_.set(why);
}

// The machine assigns to idle workers only, so an earlier `next_` is obsolete.
void worker_slot::on_assigned(proto::Assigned task) {
  {
    const std::lock_guard lock{mutex_};
    next_ = std::move(task);
  }
  advance();
}

void worker_slot::advance() {
  std::unique_lock lock{mutex_};
  if (current_ != nullptr) return;
  if (stops_) {
    subscription ended = std::move(registration_);
    lock.unlock();
    ended.cancel();
    return finished_.set(absl::OkStatus());
  }
  if (!next_) return;
  const auto now = std::make_shared<const attempt>(
      attempt{*std::move(next_), promise<void>{by_->notices()}, by_->deadline()});
  next_.reset();
  current_ = now;
  lock.unlock();
  if (!now->task.needs_start()) return dispatch(now);
  if (!thread_.expired()) return confirm(now);
  queue_step([slot = self(), now] { slot->confirm(now); });
}

void worker_slot::confirm(const shared_attempt& now) {
  proto::Started started;
  started.set_task(now->task.task());
  started.set_listener(now->task.listener());
  const auto on_reply = [slot = self(), now](const absl::StatusOr<outcome>& reply) {
    if (!yes_or_no<proto::Answer>(reply).value_or(false)) return slot->end_attempt();
    slot->dispatch(now);
  };
  command_with_retry(by_, tasks_, encode_op<machine::commands>(started), on_reply);
}

void worker_slot::dispatch(const shared_attempt& now) {
  const auto job = [slot = self(), now] {
    slot->run(now);
  };
  {
    // Post under the lock, so that this is never the thread's last owner, which would wait for the
    // handler.
    const std::lock_guard lock{mutex_};
    if (const auto own = stops_ ? nullptr : thread_.lock()) return own->post(job);
  }
  queue_step(job);
}

void worker_slot::queue_step(std::function<void()> step) {
  const auto queue = by_->callbacks();
  if (queue == nullptr) return run_on(nullptr, std::move(step));
  std::unique_lock lock{mutex_};
  const bool stops = stops_;
  const std::uint64_t number = ++steps_;
  is_step_queued_ = !stops;
  const bool needs_timer = !stops && !std::exchange(is_watched_, true);
  lock.unlock();
  if (stops) return end_attempt();
  if (needs_timer) watch_step(number);
  queue->post([slot = self(), number, step = std::move(step)] {
    const queued_step found = slot->take_step(number);
    if (found == queued_step::wanted) step();
    if (found == queued_step::given_back) slot->end_attempt();
  });
}

// One timer serves all steps, because most of them wait for microseconds.
void worker_slot::watch_step(std::uint64_t step) {
  by_->call_after(step_timeout, [weak = std::weak_ptr{self()}, step] {
    if (const auto slot = weak.lock()) slot->check_step(step);
  });
}

void worker_slot::check_step(std::uint64_t step) {
  subscription ended;  // its `StopWork` gives the task back
  std::unique_lock lock{mutex_};
  const std::uint64_t last = steps_;
  is_watched_ = is_step_queued_ && last != step;
  if (is_watched_) {
    lock.unlock();
    return watch_step(last);
  }
  if (!is_step_queued_) return;
  has_given_back_ = is_withdrawn_ = true;
  ++*stalled_;
  ended = std::move(registration_);
}

worker_slot::queued_step worker_slot::take_step(std::uint64_t step) {
  const std::lock_guard lock{mutex_};
  if (!is_step_queued_ || (step != 0 && step != steps_)) return queued_step::gone;
  is_step_queued_ = false;
  if (!std::exchange(has_given_back_, false)) return queued_step::wanted;
  --*stalled_;
  return queued_step::given_back;
}

void worker_slot::run(const shared_attempt& now) {
  if (stops()) return end_attempt();
  const future<void> revoked = failing_at(now->deadline, now->revoked, session_ended());
  if (revoked.is_ready()) return report(now, revoked.get());
  const proto::Assigned& task = now->task;
  const auto log = by_->callbacks();
  std::optional<future<void>> ended;
  const absl::Status thrown = try_callback(
      {.kind = "A task handler", .resource = tasks_.name, .log = log.get(), .may_throw = true},
      [&] {
        ended = (*work_)(
            {index_t{task.task()}, task.tries(), task.content(), revoked, occurrence_of(task)});
      });
  if (!ended) return report(now, thrown);
  when_ready(*ended, [slot = self(), now](const absl::Status& how) { slot->report(now, how); });
}

void worker_slot::report(const shared_attempt& now, const absl::Status& how) {
  now->revoked.set(absl::OkStatus());
  if (absl::IsCancelled(how) && stops()) return end_attempt();
  proto::Finish end;
  end.set_task(now->task.task());
  end.set_listener(now->task.listener());
  end.set_failed(!how.ok());
  // The session would refuse a command with a huge text, and the task would stay with this worker.
  end.set_reason(std::string(how.message().substr(0, machine::reason_bytes_max)));
  command_with_retry(
      by_,
      tasks_,
      encode_op<machine::commands>(end),
      [slot = self()](const absl::StatusOr<outcome>&) { slot->end_attempt(); });
}

void worker_slot::end_attempt() {
  std::unique_lock lock{mutex_};
  while (std::exchange(is_withdrawn_, false) && !stops_) {
    lock.unlock();
    static_cast<void>(enlist());
    lock.lock();
  }
  const shared_attempt ended = std::exchange(current_, nullptr);
  auto unused = stops_ ? std::move(work_) : nullptr;
  lock.unlock();
  unused.reset();
  advance();
}

worker_slot::shared_attempt worker_slot::current() const {
  const std::lock_guard lock{mutex_};
  return current_;
}

bool worker_slot::stops() const {
  const std::lock_guard lock{mutex_};
  return stops_;
}

std::shared_ptr<worker_slot> worker_slot::self() {
  return std::static_pointer_cast<worker_slot>(shared_from_this());
}

}  // namespace atomix::resources::tasks
