// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/accidents/progress_watch.hpp"

#include "sim/testing/accidents/seed_note.hpp"
#include "sim/world/engine/program_environment.hpp"
#include "sim/world/engine/world.hpp"

#include <unistd.h>

#include <cerrno>
#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <utility>

namespace atomix::testing {
namespace {

/// Debuggers pass it on silently, and by default it is ignored, so the handler can stay.
constexpr int progress_signal = SIGURG;
constexpr unsigned progress_seconds = 10;

thread_local progress_watch* progress_of_this_thread = nullptr;

}  // namespace

progress_watch::progress_watch(std::string_view first_line)
    : outer_(std::exchange(progress_of_this_thread, this)) {
  note(first_line);
  struct sigaction action = {};
  ::sigaction(progress_signal, nullptr, &action);
  // A test that handles this signal itself keeps it.
  if (action.sa_handler != SIG_DFL && action.sa_handler != on_tick) return;
  action.sa_handler = on_tick;
  action.sa_flags = SA_RESTART | SA_ONSTACK;
  ::sigaction(progress_signal, &action, nullptr);
  sigevent to_this_thread{};
  to_this_thread.sigev_notify = SIGEV_THREAD_ID;
  to_this_thread.sigev_signo = progress_signal;
  to_this_thread._sigev_un._tid = ::gettid();
  timer_t made{};
  if (::timer_create(CLOCK_MONOTONIC, &to_this_thread, &made) != 0) return;
  timer_ = made;
  const itimerspec repeated{{progress_seconds, 0}, {progress_seconds, 0}};
  ::timer_settime(made, 0, &repeated, nullptr);
}

progress_watch::~progress_watch() {
  if (timer_) ::timer_delete(*timer_);
  progress_of_this_thread = outer_;
}

void progress_watch::note(std::string_view line) {
  progress_watch* const watch = progress_of_this_thread;
  if (watch == nullptr) return;
  page& other = watch->pages_[watch->shown_ == watch->pages_.data() ? 1 : 0];
  other[line.copy(other.data(), other.size() - 1)] = '\0';
  watch->shown_ = &other;
}

void progress_watch::on_tick(int /*signal*/) {
  const int error = errno;
  if (progress_watch* const watch = progress_of_this_thread) watch->print();
  errno = error;
}

void progress_watch::print() {
  seconds_ += progress_seconds;
  std::array<char, 64> moment{};
  if (const sim::world* const w = sim::running_world()) {
    std::snprintf(
        moment.data(),
        moment.size(),
        "; the run is at %" PRIu64 " s of simulated time",
        w->now() / sim::second);
  }
  std::array<char, 360> line{};
  std::snprintf(
      line.data(),
      line.size(),
      "%satomix: %" PRIu64 " s: %s%s\n",
      ::isatty(STDERR_FILENO) != 0 ? "\r\033[K" : "",  // a terminal may show a counter there
      seconds_,
      shown_.load()->data(),
      moment.data());
  print_at_once(line.data());
}

}  // namespace atomix::testing
