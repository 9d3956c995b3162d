// SPDX-License-Identifier: Apache-2.0
/// \file What the futures of a waiting call can do to the call. Their copies share it.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <utility>

namespace atomix::resources {

/// Thread-safe. Its functions run on the user's thread, and must neither wait nor throw.
class call_control {
 public:
  /// `abandon` runs if the last future goes and nobody has asked for the result. It may be null.
  explicit call_control(std::function<void()> cancel, std::function<void()> abandon = nullptr)
      : cancel_(std::move(cancel)), abandon_(std::move(abandon)) {}
  call_control(const call_control&) = delete;
  call_control& operator=(const call_control&) = delete;
  ~call_control() {
    if (abandon_ && !is_claimed_) abandon_();
  }

  void cancel() const { cancel_(); }
  /// The user has the result, or gets it when it comes.
  void claim() { is_claimed_ = true; }

 private:
  const std::function<void()> cancel_;
  const std::function<void()> abandon_;
  std::atomic<bool> is_claimed_ = false;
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
