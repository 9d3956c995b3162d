// SPDX-License-Identifier: Apache-2.0
/// \file Threads for notices that must reach users even while their code blocks: losses, and states
/// of sessions.
#pragma once

#include "actors/runtime/timer_thread.hpp"

#include "resources/handle/alarm_clock.hpp"

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Runs work in order and one at a time, until a piece of work blocks: then further threads
/// continue beside it. Threads start when they are needed. Thread-safe.
/// Requires: owned by a shared pointer.
class notice_threads final : public alarm_clock,
                             public std::enable_shared_from_this<notice_threads> {
 public:
  explicit notice_threads(std::shared_ptr<timer_thread> timer) : timer_(std::move(timer)) {}

  [[nodiscard]] std::uint64_t now_ms() const override { return timer_thread::now_ms(); }
  void call_at(std::uint64_t due_ms, std::function<void()> then) override {
    timer_->call_at(due_ms, std::move(then));
  }
  /// Once `finish` has returned, the work runs at once, on the caller's thread.
  void call_aside(std::function<void()> work) override;

  /// Runs what is queued on the caller's thread, if no thread could be started for it.
  void help();
  /// Runs what is queued and ends the threads. Requires: not called by one of them.
  void finish();
  /// Whether the caller is one of the threads.
  [[nodiscard]] bool is_here() const;

 private:
  void serve();
  void check_progress();
  // The following functions require the lock.
  /// How many more pieces of work may begin now.
  [[nodiscard]] std::size_t room() const;
  void run_next(std::unique_lock<std::mutex>& lock);
  void provide_threads();
  void watch();

  const std::shared_ptr<timer_thread> timer_;
  std::mutex mutex_;                 // guards all below
  std::condition_variable changed_;  // wakes the threads
  std::condition_variable idle_;
  std::deque<std::function<void()>> queued_;
  std::size_t running_ = 0;
  // Work that has run through two checks counts as blocked.
  std::size_t fresh_ = 0;  // running work that began after the last check
  std::size_t aged_ = 0;   // running work that began between the last two checks
  std::uint64_t checks_ = 0;
  bool is_watched_ = false;
  bool is_finished_ = false;
  std::vector<std::thread> threads_;
  std::size_t living_ = 0;  // threads still alive; a listener may end its thread
};

}  // namespace atomix::actors
