// SPDX-License-Identifier: Apache-2.0
/// \file Names the seed when a run crashes, hangs or is interrupted.
#pragma once

#include "sim/testing/accidents/accident.hpp"
#include "sim/testing/accidents/process_hooks.hpp"
#include "sim/testing/accidents/seed_note.hpp"

#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>

namespace atomix::testing {

/// Watches the thread that constructs it. It only prints: the process ends, or goes on, as it would
/// without a watch.
class run_watch {
 public:
  /// A step counts as hanging once it has used `hang_limit` of CPU time, or has waited for that
  /// long.
  explicit run_watch(std::chrono::milliseconds hang_limit);
  /// For use in a forked child, which exits before this object is destroyed. An accident is written
  /// to `record` and not printed, and a hang ends the child.
  run_watch(std::chrono::milliseconds hang_limit, accident& record);
  run_watch(const run_watch&) = delete;
  run_watch& operator=(const run_watch&) = delete;
  /// Also names the seed if an exception is leaving the run.
  ~run_watch();

  /// See `seed_note::set`.
  void begin(const std::string& activity, const std::string& command);

 private:
  static void on_event(hooked_event event, const char* what, const void* caller);
  void on_cpu_tick(const void* caller);
  void on_real_tick(const void* caller);
  void on_hang(const char* what, const void* caller);
  void tell(const char* what, bool is_hang, const void* caller);

  accident* record_ = nullptr;
  pid_t process_;
  int exceptions_;
  seed_note note_;
  // Signal handlers of this thread change these.
  std::atomic<bool> has_crashed_ = false;
  std::atomic<bool> has_report_ = false;
  std::atomic<std::uint64_t> steps_at_tick_ = 0;
  std::atomic<std::uint64_t> ticks_in_step_ = 0;
  std::atomic<std::uint64_t> steps_at_real_tick_ = 0;
  std::atomic<long> waits_at_real_tick_ = 0;
  std::atomic<std::uint64_t> ticks_in_wait_ = 0;
  std::atomic<bool> is_known_as_slow_ = false;
  process_hooks hooks_{on_event};
  thread_ticks cpu_ticks_;
  thread_ticks real_ticks_;
  run_watch* outer_;
};

}  // namespace atomix::testing
