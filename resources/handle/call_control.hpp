// SPDX-License-Identifier: Apache-2.0
/// \file What the futures of a waiting call can do to the call. Their copies share it.
#pragma once

#include "raft/base/forks.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>

namespace atomix::resources {

/// Thread-safe. Its functions run on the user's thread, and must neither wait nor throw.
class call_control {
 public:
  /// When a call whose last future goes unread is abandoned.
  enum class abandons : std::uint8_t {
    always,
    after_timeout,  ///< only if a `get_for` has run out
  };

  /// `abandon` runs if the last future goes and nobody has asked for the result. It may be null.
  /// If it is not, `cancel` must withdraw the call: see `withdrawn_by`.
  explicit call_control(
      std::function<void()> cancel,
      std::function<void()> abandon = nullptr,
      abandons when = abandons::always)
      : cancel_(std::move(cancel)), abandon_(std::move(abandon)), when_(when) {}
  call_control(const call_control&) = delete;
  call_control& operator=(const call_control&) = delete;
  ~call_control() {
    if (is_claimed_ || made_.is_inherited()) return;
    if (is_forwarded_) {
      if (has_timed_out_) withdraw();
    } else if (abandon_ && (when_ == abandons::always || has_timed_out_)) {
      abandon_();
    }
  }
  /// For a result that is due at a time: `poll` runs whenever the user looks at the future.
  [[nodiscard]] static std::shared_ptr<call_control> polled(
      std::function<void()> cancel, std::function<void()> poll) {
    auto made = std::make_shared<call_control>(std::move(cancel));
    made->poll_ = std::move(poll);
    return made;
  }

  void cancel() const {
    if (!made_.is_inherited()) cancel_();
  }
  void poll() const {
    if (poll_ && !made_.is_inherited()) poll_();
  }
  /// The user has the result, or gets it when it comes.
  void claim() { is_claimed_ = true; }
  /// A wait of the user has run out, or the user has seen since that the result is there.
  void note_timeout(bool has_timed_out) { has_timed_out_ = has_timed_out; }
  /// A function of `transform` or `chain` gets the result, so that cannot be given back. A wait
  /// that is given up is still withdrawn.
  void forward() { is_forwarded_ = true; }
  /// Ends the call if it waits, and lets any other call go on.
  void withdraw() const {
    if (withdraw_) return withdraw_();
    if (abandon_) cancel_();
  }
  /// For a call whose `cancel` does more than `withdraw` may. Requires: no other thread has this.
  void withdrawn_by(std::function<void()> withdrawal) { withdraw_ = std::move(withdrawal); }

 private:
  const std::function<void()> cancel_;
  const std::function<void()> abandon_;
  std::function<void()> poll_;
  std::function<void()> withdraw_;
  const abandons when_;
  const fork_mark made_;
  std::atomic<bool> is_claimed_ = false;
  std::atomic<bool> is_forwarded_ = false;
  std::atomic<bool> has_timed_out_ = false;
};

/// Cancels calls that follow each other: the present one, and each that begins later. Thread-safe.
class call_steps {
 public:
  explicit call_steps(std::function<void()> cancel_first) : cancel_(std::move(cancel_first)) {}

  void go_on(const std::function<void()>& cancel_next) {
    std::unique_lock lock{mutex_};
    const auto ended = std::exchange(cancel_, cancel_next);
    const bool is_cancelled = is_cancelled_;
    lock.unlock();
    if (is_cancelled) cancel_next();
  }
  void cancel() {
    std::unique_lock lock{mutex_};
    is_cancelled_ = true;
    const auto present = cancel_;
    lock.unlock();
    present();
  }

 private:
  std::mutex mutex_;
  std::function<void()> cancel_;
  bool is_cancelled_ = false;
};

}  // namespace atomix::resources
