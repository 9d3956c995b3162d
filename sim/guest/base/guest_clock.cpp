// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/base/guest_clock.hpp"

#include "sim/guest/base/call_error.hpp"

namespace atomix::guest {

moment moment_of(const timespec& time) {
  require(time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < second, EINVAL);
  return time.tv_sec >= never / second ? never : time.tv_sec * second + time.tv_nsec;
}

void guest_clock::advance_to(moment later) {
  now_ = std::max(now_, later);
  if (next_expiry() > now_) return;
  // An expiry may end a process, and with it other timers.
  for (const std::weak_ptr<timer>& each : std::vector{timers_}) {
    const std::shared_ptr<timer> due = each.lock();
    if (due == nullptr || due->next > now_) continue;
    const moment count = due->interval == 0 ? 1 : 1 + (now_ - due->next) / due->interval;
    due->next = due->interval == 0 ? never : std::min(never, due->next + count * due->interval);
    due->on_expiry(static_cast<std::uint64_t>(count));
  }
}

std::shared_ptr<timer> guest_clock::make_timer(std::function<void(std::uint64_t)> on_expiry) {
  std::erase_if(timers_, [](const std::weak_ptr<timer>& each) { return each.expired(); });
  auto made = std::make_shared<timer>(timer{never, 0, std::move(on_expiry)});
  timers_.push_back(made);
  return made;
}

moment guest_clock::next_expiry() const {
  moment first = never;
  for (const std::weak_ptr<timer>& each : timers_)
    if (const auto running = each.lock()) first = std::min(first, running->next);
  return first;
}

}  // namespace atomix::guest
