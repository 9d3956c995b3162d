// SPDX-License-Identifier: Apache-2.0
/// \file The result of an asynchronous call: wait for it, chain on it, or `co_await` it.
#pragma once

#include "resources/handle/call_control.hpp"
#include "resources/handle/callback_guard.hpp"
#include "resources/handle/callback_queue.hpp"
#include "resources/handle/consistency.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <coroutine>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

namespace atomix {

/// `absl::StatusOr<T>`, or `absl::Status` for void.
template <class T>
struct result_of {
  using type = absl::StatusOr<T>;  ///< a value or an error
};
/// A call without a value has only a status.
template <>
struct result_of<void> {
  using type = absl::Status;  ///< ok or an error
};
/// What a `future<T>` delivers: `absl::StatusOr<T>`, or `absl::Status` for void.
template <class T>
using result_t = typename result_of<T>::type;
/// The reverse of `result_of`.
template <class Result>
struct value_of_result {
  using type = typename Result::value_type;  ///< the `T` of a `StatusOr<T>`
};
/// A plain status belongs to a `future<void>`.
template <>
struct value_of_result<absl::Status> {
  using type = void;  ///< there is no value
};

template <class T>
class promise;

/// The result of an asynchronous call: a value or an error. Shared by copies. Thread-safe.
template <class T>
class future {
 public:
  using result = result_t<T>;  ///< the value or an error

  /// Waits for the result; in callbacks, too. In a program of `atomix::run` and in the simulator,
  /// waiting would never end: it throws std::logic_error instead.
  [[nodiscard]] result get() const {
    claim();
    std::unique_lock lock{shared_->mutex};
    if (!shared_->value) check_blocking_is_allowed();
    shared_->ready.wait(lock, [&] { return shared_->value.has_value(); });
    return *shared_->value;
  }
  /// As `get`, but gives up after `patience`: the call itself goes on, its outcome is unknown.
  [[nodiscard]] std::optional<result> get_for(std::chrono::milliseconds patience) const {
    std::unique_lock lock{shared_->mutex};
    if (!shared_->value && patience.count() > 0) check_blocking_is_allowed();
    if (!shared_->ready.wait_for(lock, patience, [&] { return shared_->value.has_value(); }))
      return std::nullopt;
    claim();
    return shared_->value;
  }
  /// Whether the result is there, so that `get` does not wait. It may be an error.
  [[nodiscard]] bool is_ready() const { return shared_->is_set; }
  /// Calls `next` with the result, where callbacks run (`callback_queue`), or at once if the result
  /// is there. Several are called in the order given. What `next` throws is logged and goes no
  /// further, also if it is called at once: the caller cannot know which will happen.
  void then(std::function<void(result)> next) const {
    claim();
    const std::shared_ptr<shared> s = shared_;
    if (!s->attach(next)) s->call(next);
  }
  /// Gives the call up. A wait for a lock or an element is withdrawn, and ends with cancelled; or
  /// with the lock or element, if that came first: so look at the result. Any other call goes on,
  /// and this future ends at once with cancelled and an unknown outcome.
  void cancel() const {
    if (control_ != nullptr) return control_->cancel();
    const std::shared_ptr<shared> s = shared_;
    s->set(unknown_outcome(absl::CancelledError("The wait for the call was cancelled.")));
  }

  /// For handles: the same result, for a call that `control` can withdraw. Null: nothing can.
  [[nodiscard]] future controlled_by(std::shared_ptr<resources::call_control> control) const {
    future copy{shared_};
    copy.control_ = std::move(control);
    return copy;
  }
  /// For handles: what can withdraw the call; null if nothing can.
  [[nodiscard]] const std::shared_ptr<resources::call_control>& control() const { return control_; }

  /// For `co_await`, which does not suspend if the result is there.
  [[nodiscard]] bool await_ready() const { return is_ready(); }
  /// For `co_await`.
  /// False, which resumes at once, if the result came meanwhile. Once attached, another thread may
  /// already be running the coroutine, and destroy this future: nothing here is touched any more.
  [[nodiscard]] bool await_suspend(std::coroutine_handle<> handle) const {
    claim();
    const std::shared_ptr<shared> s = shared_;
    std::function<void(result)> resume = [handle](const result&) {
      handle.resume();
    };
    return s->attach(resume);
  }
  /// For `co_await`, which gives the same result as `get`.
  [[nodiscard]] result await_resume() const { return get(); }

 private:
  friend class promise<T>;
  template <class U, class V, class F>
  friend future<U> transform(const future<V>& source, F change);
  template <class U, class V, class F>
  friend future<U> chain(const future<V>& source, F next);

  struct shared : std::enable_shared_from_this<shared> {
    explicit shared(std::shared_ptr<callback_queue> queue) : callbacks(std::move(queue)) {}

    const std::shared_ptr<callback_queue> callbacks;  // null: on the thread that sets the value
    std::mutex mutex;
    std::condition_variable ready;
    std::optional<result> value;       // never changes once set
    std::atomic<bool> is_set = false;  // may be read without the lock
    std::function<void(result)> at_once;
    std::function<void(result)> next;
    bool handing_out = false;  // `next` is being called: what comes now is called after it

    // Requires: the value is there.
    void call(const std::function<void(result)>& continuation) const {
      resources::run_callback(
          {"A continuation", {}, callbacks.get()}, [&] { continuation(*value); });
    }
    // False if the value is there already; then `added` is untouched.
    bool attach(std::function<void(result)>& added) {
      const std::lock_guard lock{mutex};
      if (value && !handing_out) return false;
      append(next, added);
      return true;
    }
    // For what must not wait behind callbacks, and does not wait itself: on the thread that sets.
    void attach_at_once(std::function<void(result)> added) {
      {
        const std::lock_guard lock{mutex};
        if (!value) return append(at_once, added);
      }
      call(added);
    }
    void set(result&& r) {
      std::function<void(result)> now;
      bool is_awaited = false;
      {
        const std::lock_guard lock{mutex};
        if (value) return;
        value = std::move(r);
        is_set.store(true, std::memory_order_release);
        now = std::move(at_once);
        is_awaited = handing_out = next != nullptr;
      }
      ready.notify_all();
      if (now) call(now);
      if (is_awaited) run_on(callbacks, [self = this->shared_from_this()] { self->hand_out(); });
    }
    void hand_out() {
      while (true) {
        std::function<void(result)> attached;
        {
          const std::lock_guard lock{mutex};
          attached = std::exchange(next, nullptr);
          handing_out = attached != nullptr;
        }
        if (!attached) return;
        call(attached);
      }
    }
    void append(std::function<void(result)>& to, std::function<void(result)>& added) const {
      if (!to) {
        to = std::move(added);
        return;
      }
      to = [this, first = std::move(to), second = std::move(added)](const result& r) {
        call(first);
        second(r);
      };
    }
  };
  explicit future(std::shared_ptr<shared> s) : shared_(std::move(s)) {}
  void claim() const {
    if (control_ != nullptr) control_->claim();
  }

  std::shared_ptr<shared> shared_;
  std::shared_ptr<resources::call_control> control_;
};

/// The other end. Copies share; only the first `set` counts. If all of them go without a `set`, the
/// call was dropped on its way, and the future tells that its outcome is unknown.
template <class T>
class promise {
 public:
  using result = result_t<T>;  ///< the value or an error
  promise() : promise(nullptr) {}
  /// Continuations run on `callbacks`.
  explicit promise(std::shared_ptr<callback_queue> callbacks)
      : held_(std::make_shared<holder>(std::move(callbacks))) {}

  /// A future for the result. May be called any number of times.
  [[nodiscard]] future<T> get_future() const { return future<T>{held_->shared}; }
  /// Stores the result, wakes waiting threads and starts continuations. Later calls do nothing.
  void set(result value) const {
    // What runs next may destroy the last promise.
    const auto shared = held_->shared;
    shared->set(std::move(value));
  }
  /// Runs `work`, a user's code that is to set this. If it throws, that is logged and the future
  /// fails: see `resources::try_callback`. `kind` begins the sentence.
  void fail_if_throws(std::string_view kind, absl::FunctionRef<void()> work) const {
    const auto shared = held_->shared;
    absl::Status thrown = resources::try_callback({kind, {}, shared->callbacks.get()}, work);
    if (!thrown.ok()) shared->set(std::move(thrown));
  }

 private:
  using shared_state = typename future<T>::shared;
  struct holder {
    std::shared_ptr<shared_state> shared;
    explicit holder(std::shared_ptr<callback_queue> callbacks)
        : shared(std::make_shared<shared_state>(std::move(callbacks))) {}
    holder(const holder&) = delete;
    holder& operator=(const holder&) = delete;
    ~holder() {  // NOLINT(bugprone-exception-escape): an exception ends the process
      if (shared->is_set) return;
      shared->set(
          unknown_outcome(absl::CancelledError("The session ended before the answer came.")));
    }
  };
  std::shared_ptr<holder> held_;
};

/// A future whose result is there.
template <class T>
[[nodiscard]] future<T> ready_future(result_t<T> result) {
  const promise<T> p;
  p.set(std::move(result));
  return p.get_future();
}

/// What `change` makes of the result of `source`: from `result_t<T>` to `result_t<U>`. `change`
/// must not wait: it may run on the session's thread. If it throws, the result is internal, with
/// unknown certainty.
template <class U, class T, class F>
[[nodiscard]] future<U> transform(const future<T>& source, F change) {
  const promise<U> p{source.shared_->callbacks};
  source.claim();
  source.shared_->attach_at_once(
      // `change` may take it by value. NOLINTNEXTLINE(performance-unnecessary-value-param)
      [p, change = std::move(change)](result_t<T> r) {
        p.fail_if_throws("A function of transform", [&] { p.set(change(std::move(r))); });
      });
  return p.get_future().controlled_by(source.control_);
}

/// The result of the call that `next` makes with the result of `source`; its error if it has one.
/// `next` takes a `T` and returns a `future<U>`. It must not wait. If it throws: as `transform`.
template <class U, class T, class F>
[[nodiscard]] future<U> chain(const future<T>& source, F next) {
  const promise<U> p{source.shared_->callbacks};
  const auto steps = std::make_shared<resources::call_steps>([source] { source.cancel(); });
  source.claim();
  source.shared_->attach_at_once(
      [p, weak = std::weak_ptr{steps}, next = std::move(next)](const result_t<T>& first) {
        if (!first.ok()) return p.set(first.status());
        std::optional<future<U>> second;
        p.fail_if_throws("A function of chain", [&] { second.emplace(next(*first)); });
        if (!second) return;
        second->claim();
        second->shared_->attach_at_once([p](result_t<U> r) { p.set(std::move(r)); });
        if (const auto alive = weak.lock()) alive->go_on([call = *second] { call.cancel(); });
      });
  const auto control = std::make_shared<resources::call_control>([steps] { steps->cancel(); });
  return p.get_future().controlled_by(control);
}

}  // namespace atomix
