// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/callback_strand.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include <utility>

namespace atomix::actors {

void callback_strand::post(std::function<void()> callback) {
  if (made_.is_inherited()) return resources::run_callback({"A callback", {}, this}, callback);
  std::unique_lock lock{mutex_};
  if (finished_) {
    lock.unlock();
    return resources::run_callback({"A callback", {}, this}, callback);
  }
  constexpr std::size_t usual_batch = 16;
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
  thread_->post([self = shared_from_this()] { self->run(); });
}

// Callbacks that are queued meanwhile wait for the next turn, so that other clients get theirs.
void callback_strand::run() {
  std::unique_lock lock{mutex_};
  if (finishing_) return;
  running_ = true;
  auto taken = std::exchange(queued_, {});
  lock.unlock();
  call(std::move(taken));
  lock.lock();
  running_ = false;
  scheduled_ = !queued_.empty();
  if (finishing_) return idle_.notify_all();
  const bool again = scheduled_;
  lock.unlock();
  if (again) schedule();
}

void callback_strand::finish() {
  std::unique_lock lock{mutex_};
  finishing_ = true;
  idle_.wait(lock, [this] { return !running_; });
  while (!queued_.empty()) {
    auto taken = std::exchange(queued_, {});
    lock.unlock();
    call(std::move(taken));
    lock.lock();
  }
  finished_ = true;
}

void callback_strand::log_exception(const std::string& sentence) const {
  if (notices_ != nullptr) return notices_->log_exception(sentence);
  callback_queue::log_exception(sentence);
}

void callback_strand::call(callbacks taken) const {
  for (auto& callback : taken) {
    resources::run_callback({"A callback", {}, this}, callback);
    callback = nullptr;  // the next callback may wait for the destruction of this one's captures
  }
}

}  // namespace atomix::actors
