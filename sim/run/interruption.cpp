// SPDX-License-Identifier: Apache-2.0
#include "sim/run/interruption.hpp"

#include "raft/base/check.hpp"

#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <string_view>

namespace atomix::sim {
namespace {

// Together less than the ten seconds after which container runtimes kill.
constexpr unsigned seconds_to_notice = 2;
constexpr unsigned seconds_to_finish = 7;

std::atomic<bool> has_signal_come = false;
std::atomic<bool> is_signal_noticed = false;
std::atomic<bool> is_end_put_off = false;
std::atomic<int> code_of_early_end = 1;

// Children and guests end with this process.
[[noreturn]] void end_at_once() {
  constexpr std::string_view line =
      "unknown: it was interrupted, and has not waited for the present step to end\n";
  static_cast<void>(!::write(STDOUT_FILENO, line.data(), line.size()));
  ::_exit(code_of_early_end);
}

void on_interrupt_timer(int /*signal*/) {
  if (!is_signal_noticed || is_end_put_off.exchange(true)) end_at_once();
  ::alarm(seconds_to_finish);
}

void handle_signal(int signal, void (*handler)(int)) {
  struct sigaction action = {};
  action.sa_handler = handler;
  action.sa_flags = SA_RESTART;
  ::sigaction(signal, &action, nullptr);
}

void on_interrupt(int /*signal*/) {
  if (!has_signal_come.exchange(true)) ::alarm(seconds_to_notice);
}

}  // namespace

void interrupt_at(std::span<const int> signals, int exit_code) {
  ATOMIX_CHECK(exit_code != 0, "what was interrupted has not passed");
  code_of_early_end = exit_code;
  sigset_t all;
  sigemptyset(&all);
  sigaddset(&all, SIGALRM);
  handle_signal(SIGALRM, on_interrupt_timer);
  for (const int signal : signals) {
    sigaddset(&all, signal);
    handle_signal(signal, on_interrupt);
  }
  ::pthread_sigmask(SIG_UNBLOCK, &all, nullptr);
}

bool is_interrupted() {
  if (!has_signal_come) return false;
  is_signal_noticed = true;
  return true;
}

}  // namespace atomix::sim
