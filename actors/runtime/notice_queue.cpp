// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/notice_queue.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include <absl/cleanup/cleanup.h>

#include <chrono>

namespace atomix::actors {

void notice_queue::post(std::function<void()> callback) {
  std::unique_lock lock{mutex_, std::defer_lock};
  if (!made_.is_inherited()) lock.lock();
  const bool runs_here = made_.is_inherited() || is_finished_;
  if (!runs_here) ++unfinished_;
  lock = {};
  if (runs_here) return resources::run_callback({"A callback", {}, this}, callback);
  threads_->call_aside([self = shared_from_this(), callback = std::move(callback)]() mutable {
    self->run(std::move(callback));
  });
}

void notice_queue::dispose(std::shared_ptr<void> last) {
  if (!may_block()) post([last = std::move(last)] {});
}

void notice_queue::run(std::function<void()> callback) {
  const absl::Cleanup note_end = [this] {
    const std::lock_guard lock{mutex_};
    if (--unfinished_ == 0) idle_.notify_all();
  };
  resources::run_callback({"A callback", {}, this}, std::exchange(callback, nullptr));
}

void notice_queue::finish() {
  const std::chrono::milliseconds pause{timer_thread::retry_ms};
  std::unique_lock lock{mutex_};
  while (!idle_.wait_for(lock, pause, [this] { return unfinished_ == 0; })) {
    lock.unlock();
    threads_->help();
    lock.lock();
  }
  is_finished_ = true;
}

}  // namespace atomix::actors
