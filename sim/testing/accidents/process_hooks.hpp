// SPDX-License-Identifier: Apache-2.0
/// \file Intercepts everything that may end the process: signals, `std::terminate`, `exit` and the
/// reports of sanitizers. The handlers that were there before run afterwards.
#pragma once

#include <csignal>
#include <cstdint>
#include <ctime>
#include <memory>
#include <optional>

namespace atomix::testing {

enum class hooked_event : std::uint8_t {
  crash,
  report,     ///< a sanitizer's report; the process may continue
  interrupt,  ///< concerns all threads
  cpu_tick,   ///< a tick of `thread_ticks`
  real_tick,
};

/// Runs in a signal handler. `what` is a literal that follows "the test". `caller` is the return
/// address of the handler.
using process_listener = void (*)(hooked_event, const char* what, const void* caller);

/// The handlers are installed while any thread has an object of this class. That thread gets a
/// stack for signals, so that they also run after a stack overflow.
class process_hooks {
 public:
  /// Requires: all objects get the same listener.
  explicit process_hooks(process_listener listener);
  process_hooks(const process_hooks&) = delete;
  process_hooks& operator=(const process_hooks&) = delete;
  ~process_hooks();

  /// Call this in a forked child. The child then leaves interrupts to its parent, dumps no core,
  /// and its `exit` runs none of the parent's destructors.
  static void enter_child();

 private:
  struct signal_stack;
  std::unique_ptr<signal_stack> stack_;
};

/// Sends ticks to the calling thread: a `cpu_tick` whenever that has used `period_ns` of CPU time,
/// or a `real_tick` whenever that much real time has passed. A forked child inherits no ticks.
/// Requires: `process_hooks` outlive it.
class thread_ticks {
 public:
  thread_ticks(hooked_event tick, std::int64_t period_ns);
  thread_ticks(const thread_ticks&) = delete;
  thread_ticks& operator=(const thread_ticks&) = delete;
  ~thread_ticks();

  /// The next tick comes a whole period from now.
  void restart() const;

 private:
  timespec period_;
  std::optional<timer_t> timer_;  // absent if the system has no timer left
  sigset_t mask_before_{};
};

}  // namespace atomix::testing
