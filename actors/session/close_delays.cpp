// SPDX-License-Identifier: Apache-2.0
#include "actors/session/close_delays.hpp"

#include "actors/session/session_mailbox.hpp"

#include <utility>

namespace atomix::actors {

absl::StatusOr<std::shared_ptr<void>> close_delays::add() {
  {
    const std::lock_guard lock{mutex_};
    if (is_closing_) return session_has_ended();
    ++count_;
  }
  return std::shared_ptr<void>{nullptr, [self = shared_from_this()](void*) { self->remove(); }};
}

void close_delays::remove() {
  if (made_.is_inherited()) return;
  std::unique_lock lock{mutex_};
  const bool is_due = --count_ == 0 && is_closing_;
  lock.unlock();
  if (is_due) end();
}

bool close_delays::defer(std::function<void()> close) {
  std::unique_lock lock{mutex_};
  is_closing_ = true;
  if (count_ != 0 && !has_ended_) {
    deferred_.push_back(std::move(close));
    has_deferred_ = true;
    return true;
  }
  lock.unlock();
  close();
  return false;
}

void close_delays::end() {
  std::unique_lock lock{mutex_};
  has_ended_ = true;
  const auto due = std::exchange(deferred_, {});
  lock.unlock();
  for (const auto& close : due)
    close();
}

}  // namespace atomix::actors
