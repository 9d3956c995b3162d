// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/notice_threads.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include "raft/base/threads.hpp"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

// Two such intervals stay well below the 50 ms by which a client gives its session up before the
// cluster does.
constexpr std::uint64_t check_interval_ms = 10;

thread_local const notice_threads* owner_of_this_thread = nullptr;

}  // namespace

void notice_threads::call_aside(std::function<void()> work) {
  std::unique_lock lock{mutex_};
  if (is_finished_) {
    lock.unlock();
    return work();
  }
  queued_.push_back(std::move(work));
  provide_threads();
  watch();
}

// Allows as much new work as is blocked, so the number of threads doubles while all work blocks.
std::size_t notice_threads::room() const {
  const std::size_t active = fresh_ + aged_;
  const std::size_t width = std::max<std::size_t>(running_ - active, 1);
  return width - std::min(width, active);
}

// A thread that cannot be started now is started at a later check.
void notice_threads::provide_threads() {
  const std::size_t startable = std::min(queued_.size(), room());
  while (living_ < running_ + startable) {
    auto made = start_thread([this] { serve(); });
    if (!made) break;
    threads_.push_back(*std::move(made));
    ++living_;
  }
  for (std::size_t i = 0; i < startable; ++i)
    changed_.notify_one();
}

void notice_threads::watch() {
  if (std::exchange(is_watched_, true)) return;
  timer_->call_at(
      now_ms() + check_interval_ms, [self = shared_from_this()] { self->check_progress(); });
}

void notice_threads::check_progress() {
  const std::lock_guard lock{mutex_};
  is_watched_ = false;
  ++checks_;
  aged_ = std::exchange(fresh_, 0);
  if (queued_.empty()) return;
  provide_threads();
  watch();
}

void notice_threads::serve() {
  owner_of_this_thread = this;
  std::unique_lock lock{mutex_};
  const absl::Cleanup note_end = [this] {
    --living_;
  };
  while (true) {
    changed_.wait(lock, [this] { return is_finished_ || (!queued_.empty() && room() != 0); });
    if (is_finished_) return;
    run_next(lock);
  }
}

void notice_threads::run_next(std::unique_lock<std::mutex>& lock) {
  auto work = std::move(queued_.front());
  queued_.pop_front();
  ++running_;
  ++fresh_;
  const absl::Cleanup note_end = [this, &lock, began = checks_] {
    lock.lock();
    --running_;
    if (checks_ == began) --fresh_;
    if (checks_ == began + 1) --aged_;
    if (queued_.empty() && running_ == 0) idle_.notify_all();
  };
  lock.unlock();
  resources::run_callback({"A callback"}, std::exchange(work, nullptr));
}

void notice_threads::help() {
  std::unique_lock lock{mutex_};
  while (living_ == 0 && !queued_.empty())
    run_next(lock);
}

void notice_threads::finish() {
  help();
  std::unique_lock lock{mutex_};
  idle_.wait(lock, [this] { return queued_.empty() && running_ == 0; });
  is_finished_ = true;
  auto ending = std::exchange(threads_, {});
  lock.unlock();
  changed_.notify_all();
  for (std::thread& each : ending)
    each.join();
}

bool notice_threads::is_here() const {
  return owner_of_this_thread == this;
}

}  // namespace atomix::actors
