// SPDX-License-Identifier: Apache-2.0
/// \file Whether a lock was lost, as its session and its handle tell from their threads.
#pragma once

#include "command_line/stop_signals.hpp"

#include "resources/handle/invoker.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>

namespace atomix::tools {

/// A loss is never reset, because a client may have a new session before the loss is read.
/// Thread-safe.
class lock_loss {
 public:
  /// Call this from `client::on_state_change`.
  void session_is(session_state now) {
    const std::lock_guard lock{mutex_};
    if (now == session_state::expired || now == session_state::closed) is_session_over_ = true;
    state_ = now;
    ended_.notify_all();
    news_.ring();
  }
  /// Call this from `lock::on_lost`.
  void lock_is_lost() {
    is_told_ = true;
    news_.ring();
  }

  [[nodiscard]] bool is_lost() const { return is_session_over_ || is_told_; }
  [[nodiscard]] bool is_session_over() const { return is_session_over_; }
  /// Whether the lost lock was deleted, and has not ended with its session. A lock tells its loss
  /// before the session tells its end, so this may wait a moment.
  [[nodiscard]] bool was_deleted() const {
    constexpr std::chrono::milliseconds timeout{500};
    std::unique_lock lock{mutex_};
    return !is_suspended() && !ended_.wait_for(lock, timeout, [this] { return is_session_over(); });
  }
  /// Whether the servers are unreachable, so that the session may end soon.
  [[nodiscard]] bool is_suspended() const { return state_ == session_state::suspended; }
  /// Returns a bell that rings whenever this state changes.
  [[nodiscard]] const bell& news() const { return news_; }

 private:
  bell news_;
  mutable std::mutex mutex_;
  mutable std::condition_variable ended_;
  std::atomic<session_state> state_{session_state::connecting};
  std::atomic<bool> is_session_over_{false};
  std::atomic<bool> is_told_{false};
};

}  // namespace atomix::tools
