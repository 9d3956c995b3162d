// SPDX-License-Identifier: Apache-2.0
#include "resources/lock/session_turns.hpp"

#include <utility>

namespace atomix::resources::lock {

std::shared_ptr<session_turns> session_turns::of(invoker& session, const std::string& lock) {
  const auto make = []() -> std::shared_ptr<void> {
    return std::make_shared<session_turns>();
  };
  return std::static_pointer_cast<session_turns>(
      session.observers().find_or_add(std::string{"lock"} + '\0' + lock, make));
}

void session_turns::when_free(std::function<void()> ask) {
  if (!made_.is_inherited()) {
    const std::lock_guard held{mutex_};
    if (giving_up_ != 0) return deferred_.push_back(std::move(ask));
  }
  ask();
}

void session_turns::begin_giving_up() {
  const std::lock_guard held{mutex_};
  ++giving_up_;
}

void session_turns::end_giving_up() {
  std::unique_lock held{mutex_};
  // The abandoned wait still counts meanwhile, so that new calls do not overtake the deferred ones.
  while (giving_up_ == 1 && !deferred_.empty()) {
    auto next = std::move(deferred_.front());
    deferred_.pop_front();
    held.unlock();
    std::exchange(next, nullptr)();
    held.lock();
  }
  --giving_up_;
}

void session_turns::set_holder(const std::weak_ptr<void>& state) {
  const std::lock_guard held{mutex_};
  holder_ = state;
}

std::shared_ptr<void> session_turns::holder() {
  if (made_.is_inherited()) return nullptr;
  const std::lock_guard held{mutex_};
  return holder_.lock();
}

}  // namespace atomix::resources::lock
