// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/future_state.hpp"

#include "resources/handle/call_control.hpp"

namespace atomix::resources {

future_signal::future_signal(
    std::shared_ptr<callback_queue> callbacks, std::optional<fork_mark> owner)
    : callbacks_(std::move(callbacks)), owner_(owner), ready_() {}

future_signal::~future_signal() {
  if (!is_inherited()) ready_.~condition_variable();
}

bool future_signal::wait(std::chrono::milliseconds timeout, const call_control* control) {
  if (is_ready() || timeout.count() <= 0) return is_ready();
  check_blocking_is_allowed();
  if (timeout >= longest_wait && control != nullptr && control->may_deadlock()
      && callbacks_ != nullptr && callbacks_->is_here()) {
    while (!wait(std::chrono::milliseconds{100}))
      control->check_for_deadlock();
    return true;
  }
  const auto has_result = [this] {
    return is_set_.load();
  };
  std::unique_lock held{mutex_};
  if (timeout < longest_wait) return ready_.wait_for(held, timeout, has_result);
  ready_.wait(held, has_result);
  return true;
}

void future_signal::announce(std::unique_lock<std::mutex> held) {
  is_set_ = true;
  held.unlock();
  ready_.notify_all();
}

}  // namespace atomix::resources
