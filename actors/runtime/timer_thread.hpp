// SPDX-License-Identifier: Apache-2.0
/// \file A timer that does not need the event loop. It also retries work that failed for lack of a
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
  /// The delay before another attempt to start a thread.
  static constexpr std::uint64_t retry_ms = 50;

  /// Throws std::system_error if no thread can be started.
  void start();
  /// Drops the pending calls, and all later ones. Must not be called from one of them.
  void stop();

  /// The current time by the reactor's clock.
  [[nodiscard]] static std::uint64_t now_ms();
  /// Calls `then` at `due_ms`. `then` must not block.
  void call_at(std::uint64_t due_ms, std::function<void()> then);
  /// Runs `work` on a detached thread, as soon as a thread can be started.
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
