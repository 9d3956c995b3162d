// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/callback_thread.hpp"

#include "raft/base/forks.hpp"
#include "raft/base/signal_mask.hpp"
#include "raft/base/threads.hpp"

#include <cstddef>
#include <utility>
#include <vector>

namespace atomix::actors {

void callback_thread::post(std::function<void()> callback) {
  std::unique_lock lock{mutex_};
  if (finished_) {
    lock.unlock();
    return callback();
  }
  queued_.push_back(std::move(callback));
  if (!retries_) start();
  if (!std::exchange(is_asleep_, false)) return;
  lock.unlock();
  news_->post();
}

void callback_thread::start() {
  if (started_ || finishing_) return;
  auto made = start_thread([this, kept = weak_from_this().lock()] { run(); });
  started_ = made.has_value();
  if (made) thread_ = *std::move(made);
  retries_ = !started_ && timer_ != nullptr;
  if (!retries_) return;
  timer_->call_at(timer_thread::now_ms() + timer_thread::retry_ms, [self = shared_from_this()] {
    const std::lock_guard lock{self->mutex_};
    self->start();
  });
}

void callback_thread::run() {
  std::unique_lock lock{mutex_};
  runs_on_ = std::this_thread::get_id();
  constexpr std::size_t kept_callbacks_max = 64;
  std::vector<std::function<void()>> taken;  // swaps with the queue, so that `post` finds room
  while (!finishing_ || !queued_.empty()) {
    taken.swap(queued_);
    is_asleep_ = taken.empty();
    lock.unlock();
    if (taken.empty()) news_->wait();
    for (const batch_of_callbacks batch; auto& callback : taken)
      std::exchange(callback, nullptr)();
    taken.clear();
    if (taken.capacity() > kept_callbacks_max) taken.shrink_to_fit();
    lock.lock();
  }
  finished_ = true;
}

void callback_thread::finish() {
  std::unique_lock lock{mutex_};
  finishing_ = true;
  const bool has_no_thread = !std::exchange(started_, true);
  std::thread ending = std::move(thread_);
  lock.unlock();
  if (has_no_thread) return run();
  news_->post();
  if (ending.joinable()) ending.join();
}

bool callback_thread::is_here() const {
  const std::lock_guard lock{mutex_};
  return runs_on_ == std::this_thread::get_id();
}

std::shared_ptr<callback_queue> new_handler_thread(const std::shared_ptr<timer_thread>& timer) {
  const auto thread =
      std::make_shared<callback_thread>(std::make_shared<semaphore_signal>(), timer);
  const auto finish = [thread, timer, made = fork_mark{}](callback_queue* /*same*/) {
    if (made.is_inherited()) return;  // the parent's thread still owns it
    if (may_block() && !thread->is_here()) return thread->finish();
    // Neither a handler nor the event loop can wait for the end of that thread, so another thread
    // does.
    timer->run_detached([thread] { thread->finish(); });
  };
  return {thread.get(), finish};
}

}  // namespace atomix::actors
