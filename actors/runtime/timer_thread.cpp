// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/timer_thread.hpp"

#include "actors/runtime/reactor.hpp"

#include "raft/base/threads.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {

void timer_thread::start() {
  thread_ = start_thread_or_throw([this] { run(); });
}

void timer_thread::stop() {
  std::unique_lock lock{mutex_};
  is_stopped_ = true;
  const auto dropped = std::exchange(calls_, {});
  lock.unlock();
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

std::uint64_t timer_thread::now_ms() {
  return static_cast<std::uint64_t>(time_since_boot() / std::chrono::milliseconds{1});
}

void timer_thread::call_at(std::uint64_t due_ms, std::function<void()> then) {
  const std::lock_guard lock{mutex_};
  if (is_stopped_) return;
  const auto added = calls_.emplace(due_ms, std::move(then));
  if (added == calls_.begin()) changed_.notify_one();
}

void timer_thread::run() {
  // A wait does not count the time in which the host is suspended, but the clock does.
  constexpr std::uint64_t wait_ms_max = 1000;
  std::unique_lock lock{mutex_};
  while (!is_stopped_) {
    const std::uint64_t now = now_ms();
    if (calls_.empty()) {
      changed_.wait(lock);
    } else if (const std::uint64_t due = calls_.begin()->first; now < due) {
      changed_.wait_for(lock, std::chrono::milliseconds{std::min(due - now, wait_ms_max)});
    } else {
      auto next = calls_.extract(calls_.begin());
      lock.unlock();
      std::exchange(next.mapped(), nullptr)();
      lock.lock();
    }
  }
}

void timer_thread::run_detached(std::function<void()> work) {
  try_detached(std::make_shared<std::function<void()>>(std::move(work)));
}

void timer_thread::try_detached(const std::shared_ptr<std::function<void()>>& work) {
  // The captures are destroyed on the new thread: they may own the runtime, which waits for this
  // one.
  auto made = start_thread([work] { std::exchange(*work, nullptr)(); });
  if (made) return made->detach();
  call_at(now_ms() + retry_ms, [this, work] { try_detached(work); });
}

}  // namespace atomix::actors
