// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/callback_strand.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include <absl/cleanup/cleanup.h>

#include <utility>

namespace atomix::actors {
namespace {

constexpr std::size_t usual_batch = 16;

thread_local const callback_strand* strand_of_this_thread = nullptr;

}  // namespace

[[gnu::flatten]] void callback_strand::post(std::function<void()> callback) {
  if (made_.is_inherited()) return resources::run_callback({"A callback", {}, this}, callback);
  std::unique_lock lock{mutex_};
  if (finished_ && (!executor_ || !scheduled_)) {
    lock.unlock();
    return resources::run_callback({"A callback", {}, this}, callback);
  }
  queued_.reserve(usual_batch);
  queued_.push_back(std::move(callback));
  if (finishing_ || std::exchange(scheduled_, true)) return;
  lock.unlock();
  schedule();
}

void callback_strand::dispose(std::shared_ptr<void> last) {
  if (notices_ != nullptr) notices_->dispose(std::move(last));
}

// Called without the lock, because a thread that has ended runs the callback at once.
void callback_strand::schedule() {
  auto job = [self = shared_from_this()] {
    self->run();
  };
  if (!executor_) return thread_->post(std::move(job));
  if (resources::try_callback({"The executor", {}, this}, [&] { executor_(std::move(job)); }).ok())
    return;
  // The callbacks stay queued, and the next one asks the executor again.
  const std::lock_guard lock{mutex_};
  if (!running_) scheduled_ = false;
}

// Callbacks that are queued meanwhile wait for the next turn, so that other clients get theirs.
void callback_strand::run() {
  std::unique_lock lock{mutex_};
  if (finishing_ || running_) return;
  running_ = true;
  ++turns_;
  auto taken = std::exchange(queued_, {});
  lock.unlock();
  call(taken);
  lock.lock();
  running_ = false;
  scheduled_ = !queued_.empty();
  if (!scheduled_ && taken.capacity() <= usual_batch) queued_.swap(taken);  // reuses its memory
  if (finishing_ || finished_) idle_.notify_all();
  if (finishing_) return;
  const bool again = scheduled_;
  lock.unlock();
  if (again) schedule();
}

void callback_strand::finish() {
  std::unique_lock lock{mutex_};
  if (executor_) {
    finished_ = true;
    return idle_.wait(
        lock, [this, turn = turns_] { return !running_ || turns_ != turn || is_here(); });
  }
  finishing_ = true;
  idle_.wait(lock, [this] { return !running_; });
  while (!queued_.empty()) {
    auto taken = std::exchange(queued_, {});
    lock.unlock();
    call(taken);
    lock.lock();
  }
  finished_ = true;
}

bool callback_strand::is_here() const {
  return strand_of_this_thread == this;
}

void callback_strand::log_exception(const std::string& sentence) const {
  if (notices_ != nullptr) return notices_->log_exception(sentence);
  callback_queue::log_exception(sentence);
}

void callback_strand::call(callbacks& taken) const {
  const absl::Cleanup leave = [outer = std::exchange(strand_of_this_thread, this)] {
    strand_of_this_thread = outer;
  };
  for (auto& callback : taken) {
    resources::run_callback({"A callback", {}, this}, callback);
    callback = nullptr;  // the next callback may wait for the destruction of this one's captures
  }
  taken.clear();
}

}  // namespace atomix::actors
