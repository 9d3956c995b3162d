// SPDX-License-Identifier: Apache-2.0
/// \file Notifies a user of the states of a session without blocking the session's thread.
#pragma once

#include "resources/handle/callbacks/callback_queue.hpp"
#include "resources/handle/grant_deadline.hpp"
#include "resources/handle/invoker.hpp"

#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

namespace atomix::actors {

/// Calls one listener for each state, in order and one at a time. Thread-safe.
class state_notifier : public std::enable_shared_from_this<state_notifier> {
 public:
  state_notifier(std::shared_ptr<callback_queue> notices, state_listener listener)
      : notices_(std::move(notices)), listener_(std::move(listener)) {}

  /// Queues a state, and does not wait for the listener.
  void add(session_state now);
  /// Adds `expired` when `deadline` passes, unless another state comes first. Null: never.
  void expect_expiry(const std::shared_ptr<grant_deadline>& deadline);
  /// Calls the listener for the states so far, on the caller's thread; for later ones it is called
  /// on `notices`. Must be called once.
  void notify_here();

 private:
  /// Releases the lock.
  void add(session_state now, std::unique_lock<std::mutex> lock);

  const std::shared_ptr<callback_queue> notices_;
  const state_listener listener_;
  std::mutex mutex_;  // guards what is below
  std::deque<session_state> pending_;
  std::optional<session_state> last_;
  std::uint64_t changes_ = 0;
  listening expiry_;
  bool is_notifying_ = true;  // a thread calls the listener, or `notify_here` is yet to finish
};

}  // namespace atomix::actors
