// SPDX-License-Identifier: Apache-2.0
/// \file What a promise and its futures share.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/callbacks/callback_queue.hpp"
#include "resources/handle/consistency.hpp"

#include "raft/base/forks.hpp"
#include "raft/base/signal_mask.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

namespace atomix::resources {

class call_control;

/// Longer timeouts count as infinite, because they would overflow the clocks.
inline constexpr std::chrono::milliseconds longest_wait = std::chrono::years{100};

/// The part that does not depend on the type of the result. Thread-safe.
class future_signal {
 public:
  /// `owner` is present if a session sets the result. A forked child would wait for that in vain.
  future_signal(std::shared_ptr<callback_queue> callbacks, std::optional<fork_mark> owner);
  future_signal(const future_signal&) = delete;
  future_signal& operator=(const future_signal&) = delete;
  ~future_signal();

  /// Where continuations run. Null: on the thread that sets the result.
  [[nodiscard]] const std::shared_ptr<callback_queue>& callbacks() const { return callbacks_; }
  [[nodiscard]] bool is_ready() const { return is_set_ || is_inherited(); }
  /// Waits for the result, and returns `is_ready`. Throws std::logic_error if it would block a
  /// thread that may not block. `control` may end a callback's wait that has no limit.
  bool wait(std::chrono::milliseconds timeout, const call_control* control = nullptr);

 protected:
  [[nodiscard]] bool is_inherited() const { return owner_ && owner_->is_inherited(); }
  [[nodiscard]] std::unique_lock<std::mutex> lock() { return std::unique_lock{mutex_}; }
  /// Wakes the threads that wait, and releases the lock.
  void announce(std::unique_lock<std::mutex> held);

 private:
  const std::shared_ptr<callback_queue> callbacks_;
  const std::optional<fork_mark> owner_;
  std::atomic<bool> is_set_ = false;  // changes under the lock
  std::mutex mutex_;
  union {  // a forked child must not destroy this: it would wait for the parent's threads
    std::condition_variable ready_;
  };
};

/// The shared state of a promise and its futures. Thread-safe. Only the first `set` or `set_later`
/// counts.
template <class Result>
class future_state : public future_signal,
                     public std::enable_shared_from_this<future_state<Result>> {
 public:
  using continuation = std::function<void(Result)>;
  /// Runs on the thread that sets the result, so it must not wait.
  using hook = std::function<void(future_state&)>;

  using future_signal::future_signal;
  future_state(const future_state&) = delete;
  future_state& operator=(const future_state&) = delete;
  ~future_state() {  // NOLINT(bugprone-exception-escape): an exception ends the process
    // A decoded value is a user's object, so it must not be destroyed on the event loop.
    if (make_ && value_ && callbacks() != nullptr && !may_block())
      callbacks()->dispose(std::make_shared<Result>(*std::move(value_)));
  }

  /// Requires: `is_ready`.
  [[nodiscard]] Result value() {
    // NOLINTNEXTLINE(bugprone-unchecked-optional-access): `has_value_` says so
    if (has_value_) return *value_;
    if (is_inherited()) return unknown_outcome(inherited_by_fork());  // the parent has the call
    // Called without the lock, because it may block. Concurrent readers each make their own value.
    Result made = make_();
    auto held = lock();
    if (!value_) value_.emplace(std::move(made));
    has_value_ = true;
    held.unlock();
    return *value_;
  }
  void set(Result&& result) {
    complete([&] {
      value_.emplace(std::move(result));
      has_value_ = true;
    });
  }
  /// The future is ready, but `make` runs only when, and where, the result is first read.
  void set_later(std::function<Result()> make) {
    complete([&] { make_ = std::move(make); });
  }

  /// Registers a continuation. Returns false, and leaves `added` untouched, if the result is
  /// already there.
  bool attach(continuation& added) {
    if (is_inherited()) return false;
    const signal_mask mask = signal_mask::of_this_thread();
    const auto held = lock();
    if (is_ready() && !is_handing_out_) return false;
    if (next_) {
      next_ =
          [this, mask, first = std::move(next_), second = std::move(added)](const Result& result) {
            call(first);
            const under_signal_mask masked{mask};
            second(result);
          };
    } else {
      next_ = std::move(added);
      mask_of_next_ = mask;
    }
    return true;
  }
  /// Registers a hook that runs on the thread that sets the result, ahead of queued callbacks.
  void attach_at_once(hook added) {
    auto held = is_inherited() ? std::unique_lock<std::mutex>{} : lock();
    if (is_ready()) {
      held = {};
      return call(added);
    }
    if (at_once_) {
      at_once_ = [first = std::move(at_once_), second = std::move(added)](future_state& self) {
        self.call(first);
        second(self);
      };
    } else {
      at_once_ = std::move(added);
    }
  }
  /// Requires: `is_ready`.
  void call(const continuation& next) {
    run_callback({"A continuation", {}, callbacks().get()}, [&] { next(value()); });
  }

 private:
  void call(const hook& now) {
    run_callback({"A continuation", {}, callbacks().get()}, [&] { now(*this); });
  }
  void complete(absl::FunctionRef<void()> store) {
    if (is_ready()) return;
    auto held = lock();
    if (is_ready()) return;
    store();
    const hook now = std::exchange(at_once_, nullptr);
    const bool is_awaited = is_handing_out_ = next_ != nullptr;
    announce(std::move(held));
    if (now) call(now);
    if (is_awaited) run_on(callbacks(), [self = this->shared_from_this()] { self->hand_out(); });
  }
  void hand_out() {
    while (true) {
      auto held = lock();
      const continuation attached = std::exchange(next_, nullptr);
      is_handing_out_ = attached != nullptr;
      const signal_mask mask = mask_of_next_;
      held.unlock();
      if (!attached) return;
      const under_signal_mask masked{mask};
      call(attached);
    }
  }

  std::optional<Result> value_;          // never changes once it is there
  std::atomic<bool> has_value_ = false;  // may be read without the lock
  std::function<Result()> make_;         // never changes once it is ready
  hook at_once_;
  continuation next_;
  signal_mask mask_of_next_;     // of its first continuation
  bool is_handing_out_ = false;  // `next_` is running; new continuations queue behind it
};

}  // namespace atomix::resources
