// SPDX-License-Identifier: Apache-2.0
// The vDSO of guests. It is compiled by itself, without any library, and runs inside each guest.
#include "sim/guest/tracing/clock_page.hpp"

#include <sys/syscall.h>
#include <sys/time.h>

#include <ctime>

namespace {

using atomix::guest::clock_page;

long read_clock(long clock, timespec* time) {
  constexpr long second = 1'000'000'000;
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  auto& page = *reinterpret_cast<volatile clock_page*>(atomix::guest::shared_pages_address);
  const bool is_of_day = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  const bool is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE
                            || clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_BOOTTIME;
  if (page.reads_left <= 0 || (!is_of_day && !is_monotonic)) {
    long result = SYS_clock_gettime;
    asm volatile("syscall" : "+a"(result) : "D"(clock), "S"(time) : "rcx", "r11", "memory");
    return result;
  }
  page.reads_left = page.reads_left - 1;
  page.monotonic_ns = page.monotonic_ns + clock_page::cost_of_read_ns;
  const long now = page.monotonic_ns + (is_of_day ? page.day_ahead_ns : 0);
  *time = {now / second, now % second};
  return 0;
}

}  // namespace

// NOLINTBEGIN(readability-identifier-naming): the names are those of Linux
extern "C" int __vdso_clock_gettime(clockid_t clock, timespec* time) {
  return static_cast<int>(read_clock(clock, time));
}

extern "C" int __vdso_gettimeofday(timeval* time, struct timezone* zone) {
  timespec now{};
  read_clock(CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1'000};
  if (zone != nullptr) *zone = {};
  return 0;
}

extern "C" time_t __vdso_time(time_t* copy) {
  timespec now{};
  read_clock(CLOCK_REALTIME, &now);
  if (copy != nullptr) *copy = now.tv_sec;
  return now.tv_sec;
}
// NOLINTEND(readability-identifier-naming)
