// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/accidents/run_watch.hpp"

#include "sim/world/engine/program_environment.hpp"
#include "sim/world/engine/world.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <cinttypes>
#include <cstdio>
#include <exception>
#include <utility>

namespace atomix::testing {
namespace {

constexpr std::int64_t ticks_per_limit = 10;
/// These ticks may interrupt a system call, so they are few.
constexpr std::int64_t real_ticks_per_limit = 3;
/// The checks at the end of a run are not steps, and may take this many times the hang limit.
constexpr std::uint64_t timeout_between_steps = 12;

thread_local run_watch* watch_of_this_thread = nullptr;

void print_place(const accident& a) {
  if (a.node.front() != '\0') {
    std::array<char, 160> line{};
    std::snprintf(
        line.data(),
        line.size(),
        "  %s was running, at %" PRIu64 ".%06" PRIu64 "s of simulated time\n",
        a.node.data(),
        a.at / sim::second,
        a.at % sim::second / sim::microsecond);
    print_at_once(line.data());
  }
  print_at_once("  stack:\n");
  a.write_stack(print_at_once);
}

}  // namespace

run_watch::run_watch(std::chrono::milliseconds hang_limit)
    : process_(::getpid()),
      exceptions_(std::uncaught_exceptions()),
      cpu_ticks_(
          hooked_event::cpu_tick, std::chrono::nanoseconds{hang_limit}.count() / ticks_per_limit),
      real_ticks_(
          hooked_event::real_tick,
          std::chrono::nanoseconds{hang_limit}.count() / real_ticks_per_limit),
      outer_(std::exchange(watch_of_this_thread, this)) {
  prepare_accidents();
}

run_watch::run_watch(std::chrono::milliseconds hang_limit, accident& record)
    : run_watch(hang_limit) {
  record_ = &record;
  process_hooks::enter_child();
}

run_watch::~run_watch() {
  if (std::uncaught_exceptions() > exceptions_) note_.print("threw an exception");
  watch_of_this_thread = outer_;
}

void run_watch::begin(const std::string& activity, const std::string& command) {
  note_.set(activity, command);
  has_crashed_ = false;
  has_report_ = false;
  ticks_in_step_ = 0;
  ticks_in_wait_ = 0;
  real_ticks_.restart();
}

void run_watch::on_event(hooked_event event, const char* what, const void* caller) {
  run_watch* const watch = watch_of_this_thread;
  if (watch != nullptr && watch->process_ != ::getpid()) return;  // the user's code has forked
  if (event == hooked_event::cpu_tick) {
    if (watch != nullptr) watch->on_cpu_tick(caller);
  } else if (event == hooked_event::real_tick) {
    if (watch != nullptr) watch->on_real_tick(caller);
  } else if (watch == nullptr || event == hooked_event::interrupt) {
    seed_note::print_all(what);
  } else {
    // One crash passes several hooks: std::terminate, then SIGABRT.
    auto& was_told = event == hooked_event::crash ? watch->has_crashed_ : watch->has_report_;
    if (!was_told.exchange(true)) watch->tell(what, false, caller);
  }
}

void run_watch::on_cpu_tick(const void* caller) {
  const sim::world* const w = sim::running_world();
  const std::uint64_t steps = steps_so_far();
  if (steps_at_tick_.exchange(steps) != steps) {
    ticks_in_step_ = 0;
    // A node's shortest sleep is a microsecond, so such a run ends, but only after many seconds.
    const bool crawls =
        steps > 500'000 && w->now() / steps < 10 * sim::microsecond && !w->running().is_none();
    if (crawls && !is_known_as_slow_.exchange(true))
      tell("hardly let simulated time pass (a loop of sleep(0)?)", false, caller);
    return;
  }
  const bool is_in_step =
      w != nullptr && (!w->running().is_none() || sim::running_environment() != nullptr);
  const std::uint64_t limit = ticks_per_limit * (is_in_step ? 1 : timeout_between_steps);
  if (++ticks_in_step_ == limit) on_hang("got stuck in one step (an endless loop?)", caller);
}

// A thread that only lacks a processor does not give it up by itself.
void run_watch::on_real_tick(const void* caller) {
  rusage used{};
  ::getrusage(RUSAGE_THREAD, &used);
  const std::uint64_t steps = steps_so_far();
  const bool has_waited = waits_at_real_tick_.exchange(used.ru_nvcsw) != used.ru_nvcsw;
  if (steps_at_real_tick_.exchange(steps) != steps || steps == 0 || !has_waited) {
    ticks_in_wait_ = 0;
  } else if (++ticks_in_wait_ == real_ticks_per_limit) {
    on_hang("got stuck in one step (a wait for something that no other thread can do?)", caller);
  }
}

void run_watch::on_hang(const char* what, const void* caller) {
  tell(what, true, caller);
  if (record_ != nullptr) ::_exit(1);
}

// The seed comes first: the process may be too damaged for the rest.
void run_watch::tell(const char* what, bool is_hang, const void* caller) {
  accident own;
  accident& a = record_ == nullptr ? own : *record_;
  a.what = what;
  a.is_hang = is_hang;
  if (record_ == nullptr) note_.print(what);
  a.locate(caller);
  if (record_ == nullptr) print_place(a);
}

}  // namespace atomix::testing
