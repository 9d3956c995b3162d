// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/watchdog_timer.hpp"

#include "raft/base/check.hpp"

#include <absl/time/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>

namespace atomix::actors {

watchdog_timer::~watchdog_timer() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

bool watchdog_timer::open() {
  if (descriptor_ < 0) descriptor_ = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  return descriptor_ >= 0;
}

void watchdog_timer::postpone(std::chrono::nanoseconds least) {
  if (due_ - std::chrono::steady_clock::now() < least) expire_after(2 * least);
}

void watchdog_timer::expire_now() {
  expire_after(std::chrono::nanoseconds{1});  // zero would disarm it
}

void watchdog_timer::expire_after(std::chrono::nanoseconds delay) {
  due_ = std::chrono::steady_clock::now() + delay;
  const itimerspec once{.it_interval = {}, .it_value = absl::ToTimespec(absl::FromChrono(delay))};
  const int result = ::timerfd_settime(descriptor_, 0, &once, nullptr);
  ATOMIX_CHECK(result == 0, "the watchdog timer is open");
}

void watchdog_timer::wait() const {
  std::uint64_t expiries = 0;
  while (::read(descriptor_, &expiries, sizeof expiries) < 0)
    ATOMIX_CHECK(errno == EINTR, "the watchdog timer is open");
}

}  // namespace atomix::actors
