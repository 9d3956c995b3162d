// SPDX-License-Identifier: Apache-2.0
#include "actors/base/own_replica.hpp"

namespace atomix::actors {

void actor_lock::lock() {
  if (!mutex_.try_lock()) {
    is_wanted_ = true;
    mutex_.lock();
    is_wanted_ = false;
  }
  owner_.store(std::this_thread::get_id(), std::memory_order_relaxed);
}

void actor_lock::unlock() {
  owner_.store({}, std::memory_order_relaxed);
  mutex_.unlock();
}

void actor_lock::close() {
  const std::lock_guard held{*this};
  is_closed_ = true;
}

// Never blocks, because the caller may hold a mutex that an actor waits for.
bool actor_lock::try_between_turns(absl::FunctionRef<bool()> act) {
  constexpr int tries_max = 64;
  if (owner_.load(std::memory_order_relaxed) == std::this_thread::get_id()) return false;
  for (int tries = 0; is_wanted_ || !mutex_.try_lock(); ++tries) {
    if (tries == tries_max) return false;
    std::this_thread::yield();
  }
  owner_.store(std::this_thread::get_id(), std::memory_order_relaxed);
  const std::lock_guard held{*this, std::adopt_lock};
  const without_blocking holds_up_actors;
  return !is_closed_ && act();
}

}  // namespace atomix::actors
