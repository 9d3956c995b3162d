// SPDX-License-Identifier: Apache-2.0
#include "actors/session/state_notifier.hpp"

#include <utility>

namespace atomix::actors {

void state_notifier::add(session_state now) {
  {
    const std::lock_guard lock{mutex_};
    untold_.push_back(now);
    if (std::exchange(telling_, true)) return;
  }
  run_on(notices_, [self = shared_from_this()] { self->tell_here(); });
}

void state_notifier::tell_here() {
  std::unique_lock lock{mutex_};
  while (!untold_.empty()) {
    const session_state next = untold_.front();
    untold_.pop_front();
    lock.unlock();
    listener_(next);
    lock.lock();
  }
  telling_ = false;
}

}  // namespace atomix::actors
