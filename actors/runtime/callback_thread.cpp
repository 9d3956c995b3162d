// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/callback_thread.hpp"

#include <utility>

namespace atomix::actors {

void callback_thread::post(std::function<void()> callback) {
  std::unique_lock lock{mutex_};
  if (finished_) {
    lock.unlock();
    return callback();
  }
  queued_.push_back(std::move(callback));
  if (!std::exchange(started_, true)) {
    thread_ = std::thread{[this] {
      run();
    }};
  }
  if (!std::exchange(is_asleep_, false)) return;
  lock.unlock();
  news_->post();
}

void callback_thread::run() {
  std::unique_lock lock{mutex_};
  runs_on_ = std::this_thread::get_id();
  while (!finishing_ || !queued_.empty()) {
    auto taken = std::exchange(queued_, {});
    is_asleep_ = taken.empty();
    lock.unlock();
    if (taken.empty()) news_->wait();
    for (auto& callback : taken)
      std::exchange(callback, nullptr)();
    lock.lock();
  }
  finished_ = true;
}

void callback_thread::finish() {
  std::thread ending;
  {
    const std::lock_guard lock{mutex_};
    finishing_ = true;
    finished_ = finished_ || !started_;
    ending.swap(thread_);
  }
  news_->post();
  if (ending.joinable()) ending.join();
}

bool callback_thread::is_here() const {
  const std::lock_guard lock{mutex_};
  return runs_on_ == std::this_thread::get_id();
}

}  // namespace atomix::actors
