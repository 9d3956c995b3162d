// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/standard_library/clocks.hpp"

#include "sim/testing/standard_library/real_function.hpp"
#include "sim/testing/standard_library/standard_library.hpp"

#include <sys/time.h>

#include <algorithm>

ATOMIX_REAL_FUNCTION(clock_gettime, int(clockid_t, timespec*));
ATOMIX_REAL_FUNCTION(gettimeofday, int(timeval*, void*));
ATOMIX_REAL_FUNCTION(time, time_t(time_t*));
ATOMIX_REAL_FUNCTION(timespec_get, int(timespec*, int));

namespace atomix::testing {
namespace {

// Returns the node's time, or nothing if the caller must get the real time.
std::optional<timespec> read_node_clock(clockid_t clock) {
  sim::program_environment* const node = sim::running_environment();
  if (node == nullptr || !virtual_time(*node, clock)) return std::nullopt;
  // jemalloc reads this clock, at moments that differ between two runs of a seed.
  if (clock != CLOCK_MONOTONIC_COARSE) node->on_clock_read();
  return timespec_of(*virtual_time(*node, clock));
}

}  // namespace

void link_clocks() {}

std::optional<sim::sim_time> virtual_time(const sim::program_environment& node, clockid_t clock) {
  switch (clock) {
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
      return node.monotonic_ns();
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
    case CLOCK_TAI:
      return node.time_of_day_ns();
    default:
      return std::nullopt;
  }
}

sim::sim_time system_time(clockid_t clock) {
  timespec now{};
  real_clock_gettime(clock, &now);
  return nanoseconds_of(now);
}

sim::sim_time nanoseconds_of(const timespec& time) {
  if (time.tv_sec < 0 || time.tv_nsec < 0) return 0;
  const auto seconds = static_cast<sim::sim_time>(time.tv_sec);
  if (seconds >= sim::standard_time_max / sim::second) return sim::standard_time_max;
  return seconds * sim::second + static_cast<sim::sim_time>(time.tv_nsec);
}

timespec timespec_of(sim::sim_time time) {
  const sim::sim_time shown = std::min(time, sim::standard_time_max);
  return {static_cast<time_t>(shown / sim::second), static_cast<long>(shown % sim::second)};
}

}  // namespace atomix::testing

#pragma GCC visibility push(default)
extern "C" {

int clock_gettime(clockid_t clock_id, timespec* tp) noexcept {
  const auto now = atomix::testing::read_node_clock(clock_id);
  if (!now) return real_clock_gettime(clock_id, tp);
  *tp = *now;
  return 0;
}

int gettimeofday(timeval* tv, void* tz) noexcept {
  const auto now = atomix::testing::read_node_clock(CLOCK_REALTIME);
  if (!now) return real_gettimeofday(tv, tz);
  *tv = {now->tv_sec, now->tv_nsec / 1'000};
  if (tz != nullptr) *static_cast<struct timezone*>(tz) = {};
  return 0;
}

time_t time(time_t* timer) noexcept {
  const auto now = atomix::testing::read_node_clock(CLOCK_REALTIME);
  if (!now) return real_time(timer);
  if (timer != nullptr) *timer = now->tv_sec;
  return now->tv_sec;
}

int timespec_get(timespec* ts, int base) noexcept {
  const auto now = atomix::testing::read_node_clock(CLOCK_REALTIME);
  if (!now || base != TIME_UTC) return real_timespec_get(ts, base);
  *ts = *now;
  return base;
}

}  // extern "C"
#pragma GCC visibility pop
