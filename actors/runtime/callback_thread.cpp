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
  if (queued_.size() == 1) news_.notify_one();  // the thread takes all at once
}

void callback_thread::run() {
  std::unique_lock lock{mutex_};
  runs_on_ = std::this_thread::get_id();
  while (true) {
    news_.wait(lock, [this] { return finishing_ || !queued_.empty(); });
    if (queued_.empty()) break;
    auto taken = std::exchange(queued_, {});
    lock.unlock();
    for (; !taken.empty(); taken.pop_front())
      taken.front()();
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
  news_.notify_one();
  if (ending.joinable()) ending.join();
}

bool callback_thread::is_here() const {
  const std::lock_guard lock{mutex_};
  return runs_on_ == std::this_thread::get_id();
}

}  // namespace atomix::actors
