// SPDX-License-Identifier: Apache-2.0
/// \file Lets the futures of a waiting call cancel or abandon that call. Copies of a future share
/// it.
/// Internal: installed only because other headers need it.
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
  /// `abandon` runs if the last future is destroyed and the result was never requested. It may be
  /// null. If it is not null, `cancel` must withdraw the call: see `withdrawn_by`.
  explicit call_control(std::function<void()> cancel, std::function<void()> abandon = nullptr)
      : cancel_(std::move(cancel)), abandon_(std::move(abandon)) {}
  call_control(const call_control&) = delete;
  call_control& operator=(const call_control&) = delete;
  ~call_control() {
    if (is_claimed_ || is_given_up_ || made_.is_inherited()) return;
    if (is_forwarded_) {
      if (has_timed_out_) withdraw();
    } else if (abandon_) {
      abandon_();
    }
  }
  /// Makes a control for a result that is due at a certain time. `poll` runs whenever the user
  /// checks the future.
  [[nodiscard]] static std::shared_ptr<call_control> polled(
      std::function<void()> cancel, std::function<void()> poll) {
    auto made = std::make_shared<call_control>(std::move(cancel));
    made->poll_ = std::move(poll);
    return made;
  }
  /// Makes a control for a call that may need a callback of its own client. `check` runs from time
  /// to time on a callback that waits for the call, and may block.
  [[nodiscard]] static std::shared_ptr<call_control> checked(
      std::function<void()> cancel, std::function<void()> check) {
    auto made = std::make_shared<call_control>(std::move(cancel));
    made->check_ = std::move(check);
    return made;
  }

  void cancel() const {
    if (!made_.is_inherited()) cancel_();
  }
  void poll() const {
    if (poll_ && !made_.is_inherited()) poll_();
  }
  [[nodiscard]] bool may_deadlock() const { return check_ != nullptr; }
  void check_for_deadlock() const { check_(); }
  /// Ends a call whose result the user will never get. What it is granted is given back.
  void give_up() {
    if (is_given_up_.exchange(true) || made_.is_inherited()) return;
    abandon_ && !is_forwarded_ ? abandon_() : withdraw();
  }
  /// Records that the user has taken the result, or has attached a continuation for it.
  void claim() { is_claimed_ = true; }
  /// Records whether the user's last wait for the result timed out.
  void note_timeout(bool has_timed_out) { has_timed_out_ = has_timed_out; }
  /// Records that a function of `transform` or `chain` consumes the result, which therefore cannot
  /// be given back. A wait that timed out is still withdrawn.
  void forward() { is_forwarded_ = true; }
  /// Ends the call if it waits, and lets any other call go on.
  void withdraw() const {
    if (withdraw_) return withdraw_();
    if (abandon_) cancel_();
  }
  /// Sets what `withdraw` does, for a call whose `cancel` would do too much.
  /// Requires: no other thread uses this object yet.
  void withdrawn_by(std::function<void()> withdrawal) { withdraw_ = std::move(withdrawal); }

 private:
  const std::function<void()> cancel_;
  const std::function<void()> abandon_;
  std::function<void()> poll_;
  std::function<void()> check_;
  std::function<void()> withdraw_;
  const fork_mark made_;
  std::atomic<bool> is_claimed_ = false;
  std::atomic<bool> is_given_up_ = false;
  std::atomic<bool> is_forwarded_ = false;
  std::atomic<bool> has_timed_out_ = false;
};

/// Cancels a chain of calls: the current one, and each that begins later. Thread-safe.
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
