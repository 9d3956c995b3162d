// SPDX-License-Identifier: Apache-2.0
// The system calls of clocks, sleeps and timers.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/files/counter_file.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/signals.hpp"

#include <sys/time.h>
#include <sys/times.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>

namespace atomix::guest {

namespace {

bool is_of_day(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
}

// Negative ids are the processor clocks of given threads and processes.
bool is_of_processor(clockid_t clock) {
  require(clock <= CLOCK_BOOTTIME || clock == CLOCK_TAI, EINVAL);
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

moment time_by(const thread& t, clockid_t clock) {
  if (is_of_processor(clock))
    return clock == CLOCK_PROCESS_CPUTIME_ID ? t.owner->own.cpu_time : t.cpu_time;
  return is_of_day(clock) ? t.node.clock.time_of_day() : t.node.clock.now();
}

timeval timeval_of(moment time) {
  return {time / second, time % second / microsecond};
}

word sys_clock_gettime(thread& t, clockid_t clock, address to) {
  t.real->put(to, timespec_of(time_by(t, clock)));
  return 0;
}

word sys_gettimeofday(thread& t, address to, address zone) {
  t.real->put(to, timeval_of(t.node.clock.time_of_day()));
  t.real->put(zone, word{0});
  return 0;
}

word sys_time(thread& t, address to) {
  t.real->put(to, t.node.clock.time_of_day() / second);
  return t.node.clock.time_of_day() / second;
}

word sys_clock_getres(thread& t, clockid_t clock, address to) {
  t.real->put(to, timespec{0, is_of_processor(clock) ? microsecond : 1});
  return 0;
}

word sys_getrusage(thread& t, int who, address to) {
  rusage told{};
  told.ru_utime = timeval_of(
      who == RUSAGE_SELF     ? t.owner->own.cpu_time
      : who == RUSAGE_THREAD ? t.cpu_time
                             : 0);
  t.real->put(to, told);
  return 0;
}

word sys_times(thread& t, address to) {
  constexpr moment tick = 10 * millisecond;
  t.real->put(to, tms{t.owner->own.cpu_time / tick, 0, 0, 0});
  return t.node.clock.now() / tick;
}

word sys_clock_nanosleep(thread& t, clockid_t clock, int flags, address length, address rest) {
  if (is_of_processor(clock)) refuse_variant(t, "clock_nanosleep on a processor clock", EINVAL);
  waiting_call call{[] { return std::nullopt; }};
  if ((flags & TIMER_ABSTIME) != 0) {
    call.deadline = moment_of(t.real->get<timespec>(length));
    call.is_time_of_day = is_of_day(clock);
    return wait_for(t, std::move(call));
  }
  require(length != 0, EFAULT);
  // Linux sleeps longer than it is asked to, too. Runtimes poll with sleeps of a few microseconds.
  constexpr moment shortest_sleep = 500 * microsecond;
  const moment end = deadline_after(t, length);
  call.deadline = std::max(end, t.node.clock.after(shortest_sleep));
  call.interrupt = [&t, rest, end] {
    t.real->put(rest, timespec_of(std::max<moment>(0, end - t.node.clock.now())));
    return -EINTR;
  };
  return wait_for(t, std::move(call));
}

itimerspec setting_of(const thread& t, const timer& which) {
  return {
      timespec_of(which.interval),
      timespec_of(which.next == never ? 0 : which.next - t.node.clock.now())};
}

// `start` is the reading of the timer's clock if the setting is absolute, and otherwise 0.
itimerspec swap_setting(thread& t, timer& which, const itimerspec& wanted, moment start) {
  const itimerspec before = setting_of(t, which);
  const moment first = moment_of(wanted.it_value);
  which.interval = moment_of(wanted.it_interval);
  which.next = first == 0 ? never : t.node.clock.after(first - start);
  return before;
}

// The arguments are those of `timer_settime` and `timerfd_settime`.
word set_timer(thread& t, timer& which, clockid_t clock) {
  const moment start = (t.argument(1) & TIMER_ABSTIME) != 0 ? time_by(t, clock) : 0;
  t.real->put(t.argument(3), swap_setting(t, which, t.real->get<itimerspec>(t.argument(2)), start));
  return 0;
}

word tell_setting(thread& t, const timer& which, address to) {
  t.real->put(to, setting_of(t, which));
  return 0;
}

// Its process owns the timer, so the references outlive it.
std::shared_ptr<timer> timer_that_sends(thread& t, const siginfo_t& info, pid_t to_thread) {
  return t.node.clock.make_timer(
      [&node = t.node, &owner = *t.owner, info, to_thread](std::uint64_t) {
        if (info.si_signo != 0) send_signal(node, owner, info, node.thread_with(to_thread));
      });
}

timer& alarm_of(thread& t, int kind) {
  if (kind != ITIMER_REAL) refuse_variant(t, "setitimer on a processor clock", EINVAL);
  if (t.owner->own.alarm == nullptr)
    t.owner->own.alarm = timer_that_sends(t, signal_from(0, SIGALRM, SI_KERNEL), 0);
  return *t.owner->own.alarm;
}

itimerval in_microseconds(const itimerspec& setting) {
  return {timeval_of(moment_of(setting.it_interval)), timeval_of(moment_of(setting.it_value))};
}

word sys_setitimer(thread& t, int kind, address wanted, address old) {
  const auto [interval, first] = wanted == 0 ? itimerval{} : t.real->get<itimerval>(wanted);
  const itimerspec setting{
      {interval.tv_sec, interval.tv_usec * microsecond},
      {first.tv_sec, first.tv_usec * microsecond}};
  t.real->put(old, in_microseconds(swap_setting(t, alarm_of(t, kind), setting, 0)));
  return 0;
}

word sys_getitimer(thread& t, int kind, address to) {
  t.real->put(to, in_microseconds(setting_of(t, alarm_of(t, kind))));
  return 0;
}

word sys_alarm(thread& t, unsigned seconds) {
  const moment rest =
      moment_of(swap_setting(t, alarm_of(t, ITIMER_REAL), {{}, {seconds, 0}}, 0).it_value);
  return rest == 0 ? 0 : std::max<word>(1, (rest + second / 2) / second);
}

word sys_timer_create(thread& t, clockid_t clock, address event, address to) {
  if (is_of_processor(clock)) refuse_variant(t, "timer_create on a processor clock", EINVAL);
  process::own_part& own = t.owner->own;
  const int id = own.timers.empty() ? 0 : own.timers.rbegin()->first + 1;
  const sigevent wish =
      event == 0 ? sigevent{{id}, SIGALRM, SIGEV_SIGNAL, {}} : t.real->get<sigevent>(event);
  const bool is_silent = wish.sigev_notify == SIGEV_NONE;
  require(is_silent || (wish.sigev_signo > 0 && wish.sigev_signo <= last_signal), EINVAL);
  siginfo_t info{};
  info.si_signo = is_silent ? 0 : wish.sigev_signo;
  info.si_code = SI_TIMER;
  info.si_timerid = id;
  info.si_value = wish.sigev_value;
  own.timers[id] =
      timer_that_sends(t, info, wish.sigev_notify == SIGEV_THREAD_ID ? wish._sigev_un._tid : 0);
  own.clocks_of_timers[id] = clock;
  t.real->put(to, id);
  return 0;
}

timer& timer_with(thread& t, int id) {
  require(t.owner->own.timers.contains(id), EINVAL);
  return *t.owner->own.timers.at(id);
}

std::shared_ptr<timer_file> timer_file_at(const thread& t, int descriptor) {
  auto found = std::dynamic_pointer_cast<timer_file>(t.file(descriptor));
  require(found != nullptr, EINVAL);
  return found;
}

word sys_timerfd_create(thread& t, clockid_t clock, int flags) {
  require(!is_of_processor(clock), EINVAL);
  return add_descriptor(
      *t.owner, std::make_shared<timer_file>(flags & O_NONBLOCK, t.node.clock, clock), flags);
}

word sys_timerfd_settime(thread& t, int descriptor) {
  const std::shared_ptr<timer_file> file = timer_file_at(t, descriptor);
  file->clear();
  return set_timer(t, file->setting(), file->clock());
}

}  // namespace

void add_time_calls(call_table& table) {
  table.add(SYS_clock_gettime, sys_clock_gettime);
  table.add(SYS_clock_getres, sys_clock_getres);
  table.add(SYS_gettimeofday, sys_gettimeofday);
  table.add(SYS_time, sys_time);
  table.add(SYS_getrusage, sys_getrusage);
  table.add(SYS_times, sys_times);
  table.add(SYS_clock_nanosleep, sys_clock_nanosleep);
  table.add(
      SYS_nanosleep, +[](thread& t, address length, address rest) {
        return sys_clock_nanosleep(t, CLOCK_MONOTONIC, 0, length, rest);
      });
  table.add(SYS_setitimer, sys_setitimer);
  table.add(SYS_getitimer, sys_getitimer);
  table.add(SYS_alarm, sys_alarm);
  table.add(SYS_timer_create, sys_timer_create);
  table.add(
      SYS_timer_settime, +[](thread& t, int id) {
        return set_timer(t, timer_with(t, id), t.owner->own.clocks_of_timers[id]);
      });
  table.add(
      SYS_timer_gettime,
      +[](thread& t, int id, address to) { return tell_setting(t, timer_with(t, id), to); });
  table.add(
      SYS_timer_delete,
      +[](thread& t, int id) -> word { return t.owner->own.timers.erase(id) == 0 ? -EINVAL : 0; });
  table.add(SYS_timerfd_create, sys_timerfd_create);
  table.add(SYS_timerfd_settime, sys_timerfd_settime);
  table.add(
      SYS_timerfd_gettime, +[](thread& t, int file, address to) {
        return tell_setting(t, timer_file_at(t, file)->setting(), to);
      });
  table.add_constant({SYS_timer_getoverrun, SYS_sched_yield}, 0);
}

}  // namespace atomix::guest
