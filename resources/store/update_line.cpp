// SPDX-License-Identifier: Apache-2.0
#include "resources/store/update_line.hpp"

#include <utility>

namespace atomix::resources::store {

void update_line::join(starter start) {
  std::unique_lock lock{mutex_};
  waiting_.push_back(std::move(start));
  start_next(lock);
}

void update_line::end_turn() {
  std::unique_lock lock{mutex_};
  is_taken_ = false;
  start_next(lock);
}

void update_line::start_next(std::unique_lock<std::mutex>& lock) {
  if (std::exchange(is_starting_, true)) return;
  while (!is_taken_ && !waiting_.empty()) {
    is_taken_ = true;
    starter start = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    std::exchange(
        start, nullptr)(turn{this, [self = shared_from_this()](void*) { self->end_turn(); }});
    lock.lock();
  }
  is_starting_ = false;
}

}  // namespace atomix::resources::store
