// SPDX-License-Identifier: Apache-2.0
#include "actors/session/state_notifier.hpp"

#include "resources/handle/callback_guard.hpp"

#include <utility>

namespace atomix::actors {

void state_notifier::add(session_state now) {
  {
    const std::lock_guard lock{mutex_};
    pending_.push_back(now);
    if (std::exchange(is_notifying_, true)) return;
  }
  run_on(notices_, [self = shared_from_this()] { self->notify_here(); });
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
