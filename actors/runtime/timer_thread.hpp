// SPDX-License-Identifier: Apache-2.0
/// \file A timer that does not need the event loop. It also repeats what has failed for lack of a
/// thread.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <thread>

namespace atomix::actors {

/// Thread-safe. Requires: `stop` is called after `start`.
class timer_thread {
 public:
  /// How long it takes until the start of a thread is tried again.
  static constexpr std::uint64_t retry_ms = 50;

  /// Throws std::system_error if no thread is to be had.
  void start();
  /// Drops the calls that wait, and all later ones. Not from one of them.
  void stop();

  /// By the clock of the reactor.
  [[nodiscard]] static std::uint64_t now_ms();
  /// `then` must not wait.
  void call_at(std::uint64_t due_ms, std::function<void()> then);
  /// Runs `work` on a thread that nobody joins, as soon as one can be started.
  void run_detached(std::function<void()> work);

 private:
  void run();
  void try_detached(const std::shared_ptr<std::function<void()>>& work);

  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::multimap<std::uint64_t, std::function<void()>> calls_;  // by their time
  bool is_stopped_ = false;
  std::thread thread_;
};

}  // namespace atomix::actors
