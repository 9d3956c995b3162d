// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/accidents/process_hooks.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <mutex>

// Null without a sanitizer.
extern "C" [[gnu::weak]] void atomix_on_sanitizer_death(void (*callback)()) __asm__(
    "__sanitizer_set_death_callback");

namespace atomix::testing {
namespace {

/// Debuggers pass this signal on silently, and profilers use another one.
constexpr int tick_signal = SIGVTALRM;

struct hooked_signal {
  int number;
  hooked_event event;
  const char* what;
  struct sigaction earlier = {};
};

std::array<hooked_signal, 9> hooked_signals{{
    {SIGSEGV, hooked_event::crash, "crashed with SIGSEGV (a bad address or a stack overflow)"},
    {SIGABRT, hooked_event::crash, "crashed with SIGABRT (abort or a failed assert)"},
    {SIGFPE, hooked_event::crash, "crashed with SIGFPE (an arithmetic error)"},
    {SIGILL, hooked_event::crash, "crashed with SIGILL (an illegal instruction)"},
    {SIGTRAP, hooked_event::crash, "crashed with SIGTRAP (a trap)"},
    {SIGBUS, hooked_event::crash, "crashed with SIGBUS (a bad address)"},
    {SIGINT, hooked_event::interrupt, "was interrupted by SIGINT"},
    {SIGTERM, hooked_event::interrupt, "was interrupted by SIGTERM"},
    {tick_signal, hooked_event::cpu_tick, ""},
}};

// The addresses of these tell our ticks from those of the test.
hooked_event cpu_tick = hooked_event::cpu_tick;
hooked_event real_tick = hooked_event::real_tick;

std::mutex hooks_guard;
std::size_t hooks_users = 0;
std::atomic<pid_t> hooked_process = 0;  // 0: no `process_hooks` exist
std::atomic<process_listener> hooks_listener = nullptr;
std::atomic<std::terminate_handler> earlier_terminate = nullptr;

void tell_listener(hooked_event event, const char* what, const void* caller) {
  if (const process_listener listener = hooks_listener) listener(event, what, caller);
}

void pass_on(const hooked_signal& hooked, siginfo_t* info, void* context) {
  const struct sigaction& earlier = hooked.earlier;
  if (earlier.sa_handler == SIG_IGN) return;
  const bool is_one_shot = (static_cast<unsigned>(earlier.sa_flags) & SA_RESETHAND) != 0;
  if (earlier.sa_handler == SIG_DFL || is_one_shot) std::signal(hooked.number, SIG_DFL);
  if (earlier.sa_handler == SIG_DFL) {
    // The first process of a container gets no signal that it does not handle.
    if (::getpid() == 1) ::_exit(128 + hooked.number);
    std::raise(hooked.number);  // the signal is blocked until the handler returns
  } else if ((earlier.sa_flags & SA_SIGINFO) != 0) {
    earlier.sa_sigaction(hooked.number, info, context);
  } else {
    earlier.sa_handler(hooked.number);
  }
}

void on_hooked_signal(int number, siginfo_t* info, void* context) {
  const int error = errno;
  const hooked_signal& hooked = *std::ranges::find(hooked_signals, number, &hooked_signal::number);
  const void* const source =
      info != nullptr && info->si_code == SI_TIMER ? info->si_value.sival_ptr : nullptr;
  const bool is_our_tick = source == &cpu_tick || source == &real_tick;
  if (number != tick_signal || is_our_tick) {
    tell_listener(
        source == &real_tick ? real_tick : hooked.event, hooked.what, __builtin_return_address(0));
  }
  if (!is_our_tick) pass_on(hooked, info, context);
  errno = error;
}

[[noreturn]] void on_terminate() {
  tell_listener(hooked_event::crash, "called std::terminate", __builtin_return_address(0));
  if (const std::terminate_handler earlier = earlier_terminate) earlier();
  std::abort();
}

void on_exit_call() {
  tell_listener(hooked_event::crash, "called exit()", __builtin_return_address(0));
}

// A test that ends in the middle of a run has not passed, whatever code it gives.
void on_exit_with(int code, void* /*unused*/) {
  if (code != 0 || hooked_process != ::getpid()) return;
  std::fflush(nullptr);
  ::_exit(1);
}

void on_quick_exit() {
  on_exit_with(0, nullptr);
}

void on_sanitizer_death() {
  tell_listener(hooked_event::crash, "was stopped by a sanitizer", __builtin_return_address(0));
}

void install(hooked_signal& hooked) {
  ::sigaction(hooked.number, nullptr, &hooked.earlier);
  if (hooked.earlier.sa_handler == SIG_IGN && hooked.event == hooked_event::interrupt) return;
  struct sigaction ours = {};
  ours.sa_sigaction = on_hooked_signal;
  ours.sa_mask = hooked.earlier.sa_mask;
  const int restart = hooked.number == tick_signal ? SA_RESTART : hooked.earlier.sa_flags;
  ours.sa_flags = SA_SIGINFO | SA_ONSTACK | (restart & SA_RESTART);
  ::sigaction(hooked.number, &ours, nullptr);
}

// A handler that the test has set meanwhile stays.
void restore(const hooked_signal& hooked) {
  struct sigaction present = {};
  ::sigaction(hooked.number, nullptr, &present);
  if (present.sa_sigaction == on_hooked_signal)
    ::sigaction(hooked.number, &hooked.earlier, nullptr);
}

// Installs the hooks that cannot be removed. Sanitizers have only one such callback, and do not
// return the earlier one.
void install_for_good() {
  ::on_exit(on_exit_with, nullptr);  // the handler that is added last runs first
  std::at_quick_exit(on_quick_exit);
  std::atexit(on_exit_call);
  std::at_quick_exit(on_exit_call);
  if (atomix_on_sanitizer_death != nullptr) atomix_on_sanitizer_death(on_sanitizer_death);
}

}  // namespace

// GCC's UndefinedBehaviorSanitizer is a library of its own, which the callback above does not
// reach.
extern "C" [[gnu::weak, gnu::visibility("default")]] void atomix_on_undefined_behavior() __asm__(
    "__ubsan_on_report");
void atomix_on_undefined_behavior() {
  tell_listener(hooked_event::report, "got a sanitizer's report", __builtin_return_address(0));
}

struct process_hooks::signal_stack {
  std::array<char, std::size_t{256} * 1024> bytes;
  stack_t earlier;
};

process_hooks::process_hooks(process_listener listener)
    : stack_(std::make_unique_for_overwrite<signal_stack>()) {
  stack_t ours{};
  ours.ss_sp = stack_->bytes.data();
  ours.ss_size = stack_->bytes.size();
  ::sigaltstack(&ours, &stack_->earlier);
  const std::lock_guard lock{hooks_guard};
  if (hooks_listener.exchange(listener) == nullptr) install_for_good();
  if (hooks_users++ != 0) return;
  hooked_process = ::getpid();
  for (hooked_signal& each : hooked_signals)
    install(each);
  earlier_terminate = std::set_terminate(on_terminate);
}

process_hooks::~process_hooks() {
  ::sigaltstack(&stack_->earlier, nullptr);
  const std::lock_guard lock{hooks_guard};
  if (--hooks_users != 0) return;
  hooked_process = 0;
  for (const hooked_signal& each : hooked_signals)
    restore(each);
  if (std::get_terminate() == on_terminate) std::set_terminate(earlier_terminate);
}

void process_hooks::enter_child() {
  std::signal(SIGINT, SIG_IGN);
  std::signal(SIGTERM, SIG_IGN);
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  std::atexit([] {
    on_exit_call();
    std::fflush(nullptr);
    ::_exit(1);
  });
}

thread_ticks::thread_ticks(hooked_event tick, std::int64_t period_ns)
    : period_{period_ns / 1'000'000'000, period_ns % 1'000'000'000} {
  sigset_t ticks;
  sigemptyset(&ticks);
  sigaddset(&ticks, tick_signal);
  ::pthread_sigmask(SIG_UNBLOCK, &ticks, &mask_before_);
  sigevent to_this_thread{};
  to_this_thread.sigev_notify = SIGEV_THREAD_ID;
  to_this_thread.sigev_signo = tick_signal;
  to_this_thread.sigev_value.sival_ptr = tick == real_tick ? &real_tick : &cpu_tick;
  to_this_thread._sigev_un._tid = ::gettid();
  timer_t made{};
  const clockid_t clock = tick == real_tick ? CLOCK_MONOTONIC : CLOCK_THREAD_CPUTIME_ID;
  if (::timer_create(clock, &to_this_thread, &made) == 0) timer_ = made;
  restart();
}

void thread_ticks::restart() const {
  const itimerspec repeated{period_, period_};
  if (timer_) ::timer_settime(*timer_, 0, &repeated, nullptr);
}

thread_ticks::~thread_ticks() {
  if (timer_) ::timer_delete(*timer_);
  if (sigismember(&mask_before_, tick_signal) == 1)
    ::pthread_sigmask(SIG_SETMASK, &mask_before_, nullptr);
}

}  // namespace atomix::testing
