// SPDX-License-Identifier: Apache-2.0
// Threads, sockets, sleeps and timed waits, which the simulator cannot offer to a node.
#include "sim/testing/standard_library/call_stack.hpp"
#include "sim/testing/standard_library/clocks.hpp"
#include "sim/testing/standard_library/random_numbers.hpp"
#include "sim/testing/standard_library/real_function.hpp"
#include "sim/testing/standard_library/standard_library.hpp"

#include <linux/futex.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdarg>
#include <numeric>

ATOMIX_REAL_FUNCTION(
    pthread_create, int(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*));
ATOMIX_REAL_FUNCTION(socket, int(int, int, int));
ATOMIX_REAL_FUNCTION(sleep, unsigned(unsigned));
ATOMIX_REAL_FUNCTION(usleep, int(useconds_t));
ATOMIX_REAL_FUNCTION(nanosleep, int(const timespec*, timespec*));
ATOMIX_REAL_FUNCTION(clock_nanosleep, int(clockid_t, int, const timespec*, timespec*));
ATOMIX_REAL_FUNCTION(
    pthread_cond_timedwait, int(pthread_cond_t*, pthread_mutex_t*, const timespec*));
ATOMIX_REAL_FUNCTION(
    pthread_cond_clockwait, int(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*));
ATOMIX_REAL_FUNCTION(syscall, long(long, ...));

namespace atomix::testing {
namespace {

constexpr const char* sleeps_words = "sleeps in real time";
constexpr const char* waits_words = "blocks its thread in a timed wait";

// `caller` is the return address of the standard function.
bool may_go_on(const char* what, const void* caller) {
  sim::program_environment* const node = sim::running_environment();
  return node == nullptr || node->on_real_call(what, call_stack_from(caller));
}

// The node's clocks advance by the sleep, or `sleep_until` would repeat it for ever.
bool may_sleep(sim::sim_duration length, const void* caller) {
  sim::program_environment* const node = sim::running_environment();
  if (node == nullptr || length == 0) return true;
  node->skip_time(length);
  return may_go_on(sleeps_words, caller);
}

// `wait` gets the deadline on the real clock. It returns 0 or an error number, as this does.
// A deadline that has passed only polls, which is not a violation.
template <class Wait>
int wait_until_deadline(
    clockid_t clock, const timespec* deadline, const char* what, const void* caller, Wait wait) {
  sim::program_environment* const node = sim::running_environment();
  const auto now = node == nullptr ? std::nullopt : virtual_time(*node, clock);
  if (!now) return wait(deadline);
  const sim::sim_duration length = std::max(nanoseconds_of(*deadline), *now) - *now;
  const bool may_wait = length == 0 || may_go_on(what, caller);
  const timespec real_deadline = timespec_of(length == 0 ? 0 : system_time(clock) + length);
  const int error = may_wait ? wait(&real_deadline) : ETIMEDOUT;
  if (error == ETIMEDOUT) node->skip_time(length);
  return error;
}

// Guesses the clock of a deadline, because a condition variable does not tell. The two clocks are
// decades apart.
clockid_t clock_of_deadline(const timespec& deadline) {
  const sim::program_environment* const node = sim::running_environment();
  if (node == nullptr) return CLOCK_REALTIME;
  const sim::sim_time between = std::midpoint(node->monotonic_ns(), node->time_of_day_ns());
  return nanoseconds_of(deadline) < between ? CLOCK_MONOTONIC : CLOCK_REALTIME;
}

using system_arguments = std::array<long, 6>;

long call_system(long number, const system_arguments& a) {
  return real_syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

// Whether the system call is the timed wait that futures, semaphores and Abseil's mutexes use.
bool is_futex_with_deadline(long number, const system_arguments& a) {
  return number == SYS_futex && (static_cast<int>(a[1]) & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET
         && a[3] != 0;
}

// NOLINTBEGIN(performance-no-int-to-ptr): system calls take pointers as numbers
long wait_at_futex(system_arguments a, const void* caller) {
  const clockid_t clock = (a[1] & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  const auto wait = [&a](const timespec* until) {
    a[3] = reinterpret_cast<long>(until);
    return call_system(SYS_futex, a) == 0 ? 0 : errno;
  };
  const auto* const deadline = reinterpret_cast<const timespec*>(a[3]);
  const int error = wait_until_deadline(clock, deadline, waits_words, caller, wait);
  if (error == 0) return 0;
  errno = error;
  return -1;
}

long call_system_from(long number, const system_arguments& a, const void* caller) {
  sim::program_environment* const node = sim::running_environment();
  if (node == nullptr) return call_system(number, a);
  if (is_futex_with_deadline(number, a)) return wait_at_futex(a, caller);
  if (number != SYS_getrandom) return call_system(number, a);
  draw_bytes(*node, reinterpret_cast<void*>(a[0]), static_cast<std::size_t>(a[1]));
  return a[1];
}
// NOLINTEND(performance-no-int-to-ptr)

}  // namespace

void link_real_calls() {}

}  // namespace atomix::testing

#pragma GCC visibility push(default)
extern "C" {

// With this error `std::async` runs its function later, on the caller's thread.
int pthread_create(
    pthread_t* thread, const pthread_attr_t* attr, void* (*routine)(void*), void* arg) noexcept {
  if (!atomix::testing::may_go_on("starts a thread", __builtin_return_address(0))) return EAGAIN;
  return real_pthread_create(thread, attr, routine, arg);
}

int socket(int domain, int type, int protocol) noexcept {
  if (atomix::testing::may_go_on("opens a real socket", __builtin_return_address(0)))
    return real_socket(domain, type, protocol);
  errno = EACCES;
  return -1;
}

unsigned sleep(unsigned seconds) {
  const atomix::sim::sim_duration length = seconds * atomix::sim::second;
  return atomix::testing::may_sleep(length, __builtin_return_address(0)) ? real_sleep(seconds) : 0;
}

int usleep(useconds_t useconds) {
  const atomix::sim::sim_duration length = useconds * atomix::sim::microsecond;
  return atomix::testing::may_sleep(length, __builtin_return_address(0)) ? real_usleep(useconds)
                                                                         : 0;
}

int nanosleep(const timespec* requested_time, timespec* remaining) {
  const auto length = atomix::testing::nanoseconds_of(*requested_time);
  if (!atomix::testing::may_sleep(length, __builtin_return_address(0))) return 0;
  return real_nanosleep(requested_time, remaining);
}

int clock_nanosleep(clockid_t clock_id, int flags, const timespec* req, timespec* rem) {
  namespace here = atomix::testing;
  const void* const caller = __builtin_return_address(0);
  if ((flags & TIMER_ABSTIME) == 0) {
    if (!here::may_sleep(here::nanoseconds_of(*req), caller)) return 0;
    return real_clock_nanosleep(clock_id, flags, req, rem);
  }
  const auto wait = [=](const timespec* until) {
    const int error = real_clock_nanosleep(clock_id, flags, until, rem);
    return error == 0 ? ETIMEDOUT : error;
  };
  const int error = here::wait_until_deadline(clock_id, req, here::sleeps_words, caller, wait);
  return error == ETIMEDOUT ? 0 : error;
}

int pthread_cond_timedwait(pthread_cond_t* cond, pthread_mutex_t* mutex, const timespec* abstime) {
  namespace here = atomix::testing;
  const auto wait = [=](const timespec* until) {
    return real_pthread_cond_timedwait(cond, mutex, until);
  };
  const clockid_t clock = here::clock_of_deadline(*abstime);
  return here::wait_until_deadline(
      clock, abstime, here::waits_words, __builtin_return_address(0), wait);
}

int pthread_cond_clockwait(
    pthread_cond_t* cond, pthread_mutex_t* mutex, clockid_t clock_id, const timespec* abstime) {
  namespace here = atomix::testing;
  const auto wait = [=](const timespec* until) {
    return real_pthread_cond_clockwait(cond, mutex, clock_id, until);
  };
  return here::wait_until_deadline(
      clock_id, abstime, here::waits_words, __builtin_return_address(0), wait);
}

// Like the real function, it reads six arguments however many were passed.
[[gnu::no_sanitize_address]] long syscall(long sysno, ...) noexcept {
  atomix::testing::system_arguments arguments{};
  va_list passed;
  va_start(passed, sysno);
  for (long& each : arguments)
    each = va_arg(passed, long);
  va_end(passed);
  return atomix::testing::call_system_from(sysno, arguments, __builtin_return_address(0));
}

}  // extern "C"
#pragma GCC visibility pop
