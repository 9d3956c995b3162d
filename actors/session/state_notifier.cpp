// SPDX-License-Identifier: Apache-2.0
#include "actors/session/state_notifier.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include <utility>

namespace atomix::actors {

void state_notifier::add(session_state now) {
  add(now, std::unique_lock{mutex_});
}

void state_notifier::add(session_state now, std::unique_lock<std::mutex> lock) {
  const bool is_alive = now == session_state::connected || now == session_state::suspended;
  // Ignore older states that the event loop reports after the timer has reported the expiry.
  if (last_ == now || (last_ == session_state::expired && is_alive)) return;
  last_ = now;
  ++changes_;
  pending_.push_back(now);
  if (std::exchange(is_notifying_, true)) return;
  lock.unlock();
  run_on(notices_, [self = shared_from_this()] { self->notify_here(); });
}

void state_notifier::expect_expiry(const std::shared_ptr<grant_deadline>& deadline) {
  if (deadline == nullptr) return;
  const std::lock_guard lock{mutex_};
  expiry_ = deadline->on_passed([weak = weak_from_this(), changes = changes_] {
    const auto self = weak.lock();
    if (self == nullptr) return;
    std::unique_lock later{self->mutex_};
    if (self->changes_ == changes) self->add(session_state::expired, std::move(later));
  });
}

void state_notifier::notify_here() {
  std::unique_lock lock{mutex_};
  while (!pending_.empty()) {
    const session_state next = pending_.front();
    pending_.pop_front();
    lock.unlock();
    resources::run_callback(
        {"A session state listener", {}, notices_.get()}, [&] { listener_(next); });
    lock.lock();
  }
  is_notifying_ = false;
}

}  // namespace atomix::actors
