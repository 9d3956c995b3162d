// SPDX-License-Identifier: Apache-2.0
/// \file A thread for callbacks of users, so that none of them holds up a session.
#pragma once

#include "actors/runtime/wake_signal.hpp"

#include "resources/handle/callback_queue.hpp"

#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace atomix::actors {

/// The thread starts with the first callback. Its owner calls `finish` in the end: the last of
/// those who post may let go of this on that very thread.
class callback_thread final : public callback_queue {
 public:
  /// The thread waits for `news` whenever it has no callbacks.
  explicit callback_thread(std::shared_ptr<wake_signal> news = std::make_shared<semaphore_signal>())
      : news_(std::move(news)) {}
  /// Once `finish` has returned, the callback runs at once, on the caller's thread.
  void post(std::function<void()> callback) override;
  /// Runs what is queued and ends the thread. Requires: not called by a callback.
  void finish();
  /// Whether the caller is a callback.
  [[nodiscard]] bool is_here() const;

 private:
  void run();

  const std::shared_ptr<wake_signal> news_;
  mutable std::mutex mutex_;  // guards all below
  std::vector<std::function<void()>> queued_;
  bool is_asleep_ = false;  // and nobody is about to wake it
  bool started_ = false;
  bool finishing_ = false;
  bool finished_ = false;
  std::thread::id runs_on_;
  std::thread thread_;
};

}  // namespace atomix::actors
