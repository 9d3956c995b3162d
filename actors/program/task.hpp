// SPDX-License-Identifier: Apache-2.0
/// \file The coroutines of programs. They await futures and each other, on one thread.
#pragma once

#include "resources/handle/future.hpp"

#include <coroutine>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

namespace atomix {

template <class T = void>
class task;

namespace coroutines {

/// The future that a suspended task waits for, of any type.
struct pending_wait {
  const void* source = nullptr;  // null: the task does not wait for a future
  void (*cancel)(const void* source) = nullptr;
};

/// Records whether a coroutine frame still exists, for the callbacks that would resume it.
struct frame_life {
  std::coroutine_handle<> frame;  // null: destroyed or halted
  std::shared_ptr<const frame_life> caller;
  mutable pending_wait wait;  // in the outermost frame only

  [[nodiscard]] const frame_life& outermost() const {
    const frame_life* each = this;
    while (each->caller != nullptr)
      each = each->caller.get();
    return *each;
  }

  [[nodiscard]] bool may_go_on() const {
    for (const frame_life* each = this; each != nullptr; each = each->caller.get())
      if (!each->frame) return false;
    return true;
  }
};

/// Awaits a future on behalf of a frame that may go away meanwhile.
template <class T>
struct future_awaiter {
  future<T> source;
  std::shared_ptr<frame_life> life;

  [[nodiscard]] bool await_ready() const { return source.is_ready() && life->may_go_on(); }
  void await_suspend(std::coroutine_handle<>) const {
    life->outermost().wait = {
        &source, [](const void* awaited) { static_cast<const future<T>*>(awaited)->cancel(); }};
    resources::begin_awaiting(source);
    resources::when_readable(source, [waiting = life] {
      waiting->outermost().wait = {};
      if (waiting->may_go_on()) waiting->frame.resume();
    });
  }
  [[nodiscard]] result_t<T> await_resume() const { return source.get(); }
};

struct promise_base {
  std::shared_ptr<frame_life> life = std::make_shared<frame_life>();
  std::exception_ptr failure;
  std::coroutine_handle<> awaiting;  // the task that waits for this one
  std::function<void(std::exception_ptr)> done;

  struct at_the_end {
    [[nodiscard]] bool await_ready() const noexcept { return false; }
    template <class Promise>
    [[nodiscard]] std::coroutine_handle<> await_suspend(
        std::coroutine_handle<Promise> ended) const noexcept {
      promise_base& p = ended.promise();
      if (p.awaiting) return p.awaiting;
      // Moved out first, because the callback may destroy the task.
      if (const auto tell = std::exchange(p.done, nullptr)) tell(p.failure);
      return std::noop_coroutine();
    }
    void await_resume() const noexcept {}
  };

  [[nodiscard]] std::suspend_always initial_suspend() const noexcept { return {}; }
  [[nodiscard]] at_the_end final_suspend() const noexcept { return {}; }
  void unhandled_exception() { failure = std::current_exception(); }

  template <class T>
  [[nodiscard]] future_awaiter<T> await_transform(future<T> awaited) const {
    return {std::move(awaited), life};
  }
  template <class T>
  [[nodiscard]] task<T>&& await_transform(task<T>&& awaited) const {
    awaited.frame_.promise().life->caller = life;
    return std::move(awaited);
  }
};

template <class T>
struct promise_of : promise_base {
  std::optional<T> value;
  void return_value(T given) { value = std::move(given); }
  [[nodiscard]] T take() { return std::move(*value); }
};
template <>
struct promise_of<void> : promise_base {
  void return_void() const {}
  void take() const {}
};

/// The `U` of the `future<U>` that stands for a `task<T>`.
template <class T>
struct future_value {
  using type = T;
};
template <class T>
struct future_value<absl::StatusOr<T>> {
  using type = T;
};
template <>
struct future_value<absl::Status> {
  using type = void;
};

}  // namespace coroutines

/// What a coroutine of a program returns. It begins when it is awaited or spawned. It owns its
/// frame: a task that is destroyed is not resumed any more, and gives back a lock, permits or an
/// element that it was waiting for. Used by one thread.
template <class T>
class [[nodiscard]] task {
 public:
  /// The coroutine promise. Only the compiler uses it.
  struct promise_type : coroutines::promise_of<T> {
    /// Creates the task that owns this frame.
    task get_return_object() {
      const auto frame = std::coroutine_handle<promise_type>::from_promise(*this);
      this->life->frame = frame;
      return task{frame};
    }
  };

  task() = default;
  /// Takes over the coroutine, and leaves `other` empty.
  task(task&& other) noexcept : frame_(std::exchange(other.frame_, nullptr)) {}
  /// Destroys the coroutine that this task owns, then takes over that of `other`.
  task& operator=(task&& other) noexcept {
    if (this == &other) return *this;
    drop();
    frame_ = std::exchange(other.frame_, nullptr);
    return *this;
  }
  task(const task&) = delete;
  task& operator=(const task&) = delete;
  ~task() { drop(); }

  /// For `co_await`. Always false, because a task starts only when it is awaited.
  [[nodiscard]] bool await_ready() const { return false; }
  /// For `co_await`. Starts the task; false if it has ended without waiting.
  // It does not use symmetric transfer (returning `frame_`): without optimisation that is no tail
  // call, and a loop over tasks that end at once would overflow the stack.
  [[nodiscard]] bool await_suspend(std::coroutine_handle<> waiting) const {
    frame_.resume();
    if (frame_.done()) return false;
    frame_.promise().awaiting = waiting;
    return true;
  }
  /// For `co_await`. Returns the task's result, or rethrows its exception.
  T await_resume() const {  // NOLINT(modernize-use-nodiscard): a caller may ignore the result
    if (frame_.promise().failure) std::rethrow_exception(frame_.promise().failure);
    return frame_.promise().take();
  }

  /// Starts the outermost task. `done` is called when it ends, with its exception if it threw.
  void start(std::function<void(std::exception_ptr)> done) {
    coroutines::promise_base& promise = frame_.promise();
    promise.done = std::move(done);
    frame_.resume();
  }
  /// Returns the task's result. Requires: the task has ended without an exception.
  [[nodiscard]] T result() const { return frame_.promise().take(); }
  /// Keeps this task, and any task that it awaits, from being resumed. Its variables stay alive.
  void halt() {
    if (frame_) frame_.promise().life->frame = nullptr;
  }
  /// Halts the outermost task, and cancels the future that it waits for. Returns false if it waits
  /// for none: then it may be running, and must not be destroyed yet.
  bool withdraw() {
    const coroutines::pending_wait wait = std::exchange(frame_.promise().life->wait, {});
    halt();
    if (wait.source != nullptr) wait.cancel(wait.source);
    return wait.source != nullptr;
  }

 private:
  friend struct coroutines::promise_base;

  explicit task(std::coroutine_handle<promise_type> frame) : frame_(frame) {}
  void drop() {
    if (!frame_) return;
    halt();
    std::exchange(frame_, nullptr).destroy();
  }

  std::coroutine_handle<promise_type> frame_;
};

/// The future of a spawned `task<T>`: `future<void>` for `void` and `absl::Status`, and `future<U>`
/// for `U` and `absl::StatusOr<U>`.
template <class T>
using future_of_task = future<typename coroutines::future_value<T>::type>;

namespace coroutines {

/// Awaits `work`, destroys it, and then sets `done` to its result.
template <class T, class U>
task<> deliver(task<T> work, promise<U> done) {
  if constexpr (std::is_void_v<T>) {
    co_await std::move(work);
    work = {};
    done.set(absl::OkStatus());
  } else {
    T result = co_await std::move(work);
    work = {};
    done.set(std::move(result));
  }
}

}  // namespace coroutines

}  // namespace atomix
