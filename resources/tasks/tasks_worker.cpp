// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/tasks_worker.hpp"

#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/serving/background_work.hpp"
#include "resources/tasks/worker_slot.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace atomix {

struct task_worker::state {
  std::vector<std::shared_ptr<background_work>> active;  // the slots, until the worker stops
  std::vector<std::weak_ptr<background_work>> slots;     // a stopped slot lives until its try ends
  std::optional<future<void>> ready;                     // until the worker stops
  std::vector<std::shared_ptr<callback_queue>> threads;
  std::shared_ptr<resources::loss_notifier<absl::Status>> denied;
  listening denied_listener;
  fork_mark made;
};

task_worker::task_worker(
    const std::shared_ptr<invoker>& session,
    const resource_name& tasks,
    body work,
    const worker_options& options,
    runs_on where)
    : state_(std::make_shared<state>()) {
  const auto shared_work =
      resources::owned_off_loop(session->callbacks(), resources::with_signal_mask(std::move(work)));
  const own_callbacks internal;
  state_->denied = std::make_shared<resources::loss_notifier<absl::Status>>(
      session->notices(), tasks.name, "An on_denied listener");
  const promise<void> first_denial;
  first_denial.get_future().then([denied = state_->denied](const absl::Status& why) {
    if (!absl::IsPermissionDenied(why)) return;
    denied->hold(why);
    denied->lose();
  });
  std::vector<future<void>> registered;
  for (std::size_t i = 0; i < std::max<std::size_t>(options.concurrency, 1); ++i) {
    const auto thread = where == runs_on::own_threads ? session->new_thread() : nullptr;
    const auto slot =
        std::make_shared<resources::tasks::worker_slot>(session, tasks, shared_work, thread);
    registered.push_back(slot->begin(first_denial));
    session->finish_before_close(slot);
    state_->active.push_back(slot);
    state_->slots.emplace_back(slot);
    state_->threads.push_back(thread);
  }
  state_->ready = when_all(registered, session->callbacks());
}

task_worker& task_worker::operator=(task_worker&& other) noexcept {
  if (this == &other) return *this;
  stop();
  state_ = std::move(other.state_);
  return *this;
}

future<void> task_worker::ready() const {
  const std::optional<future<void>> ready = state_ == nullptr ? std::nullopt : state_->ready;
  ATOMIX_CHECK(ready.has_value(), "only a worker that was not stopped becomes ready");
  return *ready;  // NOLINT(bugprone-unchecked-optional-access): checked above
}

void task_worker::on_denied(std::function<void(const absl::Status&)> listener) const {
  ATOMIX_CHECK(state_ != nullptr, "only a worker that was started is denied");
  state_->denied_listener = state_->denied->listen(std::move(listener));
}

void task_worker::stop() {
  if (state_ == nullptr || state_->made.is_inherited()) return;
  state_->ready.reset();
  for (const auto& slot : std::exchange(state_->active, {}))
    static_cast<void>(slot->finish());
}

bool task_worker::stop_within(std::chrono::milliseconds grace) {
  stop();
  return state_ == nullptr || state_->made.is_inherited() || finish_within(state_->slots, grace);
}

}  // namespace atomix
