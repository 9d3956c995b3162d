// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/tasks_worker.hpp"

#include "resources/handle/callback_guard.hpp"
#include "resources/handle/registration.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/handle/subscription.hpp"
#include "resources/tasks/machine.hpp"

#include "raft/base/check.hpp"

#include <mutex>
#include <optional>
#include <utility>

namespace atomix {

namespace worker_proto = resources::tasks::proto;
using worker_machine = resources::tasks::machine;
using resources::decode_as;
using resources::encode_op;

struct task_worker::state : std::enable_shared_from_this<state> {
  std::shared_ptr<invoker> session;
  resource_name tasks;
  body work;
  std::mutex mutex;  // guards all below
  subscription events;
  std::size_t under_way = 0;  // one, and older ones whose session has expired meanwhile
  bool stops = false;         // once nothing is under way

  void on_event(std::uint64_t worker, std::string_view event) {
    const auto e = decode_as<worker_machine::events, worker_proto::Assigned>(event);
    if (!e || e->listener() != worker) return;  // of another worker, or the end of a task
    {
      const std::lock_guard lock{mutex};
      if (stops) return;  // the end of the worker gives it back
      ++under_way;
    }
    worker_proto::Finish end;
    end.set_task(e->task());
    end.set_listener(worker);
    start({index_t{e->task()}, e->tries(), e->content()})
        .then([self = shared_from_this(), end](const absl::Status& how) {
          self->finished(end, how);
        });
  }
  [[nodiscard]] future<void> start(const assigned_task<std::string>& task) const {
    const auto log = session->callbacks();
    std::optional<future<void>> ended;
    const absl::Status thrown = resources::try_callback(
        {.kind = "A task handler", .resource = tasks.name, .log = log.get(), .may_throw = true},
        [&] { ended = work(task); });
    return ended ? *ended : ready_future<void>(thrown);
  }
  void finished(worker_proto::Finish end, const absl::Status& how) {
    end.set_failed(!how.ok());
    if (!how.ok()) end.set_reason(std::string(how.message()));
    subscription ended;  // after the task
    {
      const std::lock_guard lock{mutex};
      if (--under_way == 0 && stops) ended = std::move(events);
    }
    resources::command_with_retry(
        session, tasks, encode_op<worker_machine::commands>(end), resources::ignore_reply);
  }
};

task_worker::task_worker(
    const std::shared_ptr<invoker>& session, const resource_name& tasks, body work)
    : state_(std::make_shared<state>()) {
  state_->session = session;
  state_->tasks = tasks;
  state_->work = std::move(work);
  const std::weak_ptr<state> weak = state_;
  subscription events = resources::register_for<worker_machine, worker_proto::Dismissed>(
      session,
      tasks,
      worker_proto::Work{},
      worker_proto::StopWork{},
      [weak](std::uint64_t worker, std::string_view event) {
        if (const auto self = weak.lock()) self->on_event(worker, event);
      });
  const std::lock_guard lock{state_->mutex};
  state_->events = std::move(events);
}

task_worker& task_worker::operator=(task_worker&& other) noexcept {
  if (this == &other) return *this;
  stop();
  state_ = std::move(other.state_);
  return *this;
}

future<void> task_worker::ready() const {
  ATOMIX_CHECK(state_ != nullptr, "only a worker that was not stopped becomes ready");
  const std::lock_guard lock{state_->mutex};
  return state_->events.ready();
}

void task_worker::stop() {
  const std::shared_ptr<state> stopped = std::exchange(state_, nullptr);
  if (stopped == nullptr) return;
  subscription ended;
  const std::lock_guard lock{stopped->mutex};
  stopped->stops = true;
  if (stopped->under_way == 0) ended = std::move(stopped->events);
}

}  // namespace atomix
