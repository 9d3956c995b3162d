// SPDX-License-Identifier: Apache-2.0
/// \file The result of an asynchronous call: wait for it, chain on it, or `co_await` it.
#pragma once

#include "resources/handle/call_control.hpp"
#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/callbacks/callback_queue.hpp"
#include "resources/handle/callbacks/off_loop.hpp"
#include "resources/handle/consistency.hpp"
#include "resources/handle/future_state.hpp"
#include "resources/handle/result.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <atomic>
#include <chrono>
#include <concepts>
#include <condition_variable>
#include <coroutine>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

namespace atomix {

template <class T>
class promise;
namespace resources {
struct future_access;
}  // namespace resources

/// The result of an asynchronous call: a value or an error. Shared by copies. Thread-safe.
template <class T>
class future {
 public:
  using result = result_t<T>;  ///< the value or an error

  /// Blocks until the result is there. Callbacks may call it too. On the event loop waiting would
  /// never end, so it throws std::logic_error there: in a function of `transform` or `chain`, in a
  /// callback without `callback_threads`, in a program of `atomix::run`, and in the simulator.
  /// A callback that waits for a handler which only its own thread could run gets an error.
  [[nodiscard]] result get() const {
    wait(std::chrono::milliseconds::max());
    claim();
    return shared_->value();
  }
  /// Waits for the result for at most `timeout`, and returns nothing after that. The call itself
  /// then goes on, and its outcome is unknown. A wait for a lock, permits or an element is
  /// withdrawn if its future is dropped unread.
  [[nodiscard]] std::optional<result> get_for(std::chrono::milliseconds timeout) const {
    if (!wait(timeout)) return std::nullopt;
    return get();
  }
  /// Whether the result is there, so that `get` does not wait. It may be an error.
  [[nodiscard]] bool is_ready() const {
    if (control_ == nullptr) return shared_->is_ready();
    control_->poll();
    if (!shared_->is_ready()) return false;
    control_->note_timeout(false);
    return true;
  }
  /// Calls `next` with the result, where callbacks run (`callback_queue`), or at once if the result
  /// is there. Several are called in the order given. What `next` throws is logged and goes no
  /// further, also if it is called at once: the caller cannot know which will happen.
  void then(std::function<void(result)> next) const {
    claim();
    const std::shared_ptr<shared> s = shared_;
    if (!s->attach(next)) s->call(next);
  }
  /// `then` for a function that cannot be copied.
  template <class Next>
    requires(!std::copy_constructible<Next> && std::invocable<Next&, result>)
  void then(Next next) const {
    // NOLINTNEXTLINE(performance-unnecessary-value-param): other continuations take the result
    then([only = std::make_shared<Next>(std::move(next))](result r) { (*only)(std::move(r)); });
  }
  /// Cancels the call. A wait for a lock or an element is withdrawn and ends with cancelled, unless
  /// the lock or element came first: so check the result. Any other call continues in the cluster,
  /// but this future fails at once with cancelled and an unknown outcome. A `poll` counts as a
  /// wait for an element.
  void cancel() const {
    if (control_ != nullptr) return control_->cancel();
    const std::shared_ptr<shared> s = shared_;
    s->set(unknown_outcome(absl::CancelledError("The wait for the call was cancelled.")));
  }

  /// For handles: returns a copy whose call `control` can withdraw. Null: the call cannot be
  /// withdrawn.
  [[nodiscard]] future controlled_by(std::shared_ptr<resources::call_control> control) const {
    future copy{shared_};
    copy.control_ = std::move(control);
    return copy;
  }
  /// For handles: returns the object that can withdraw the call, or null.
  [[nodiscard]] const std::shared_ptr<resources::call_control>& control() const { return control_; }

  /// For `co_await`, which does not suspend if the result is there.
  [[nodiscard]] bool await_ready() const { return is_ready(); }
  /// For `co_await`. Returns false, which resumes at once, if the result came meanwhile. After
  /// attaching it must not touch `this`: another thread may resume the coroutine and destroy the
  /// future.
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
  friend struct resources::future_access;
  using shared = resources::future_state<result>;

  explicit future(std::shared_ptr<shared> s) : shared_(std::move(s)) {}
  // A wait that throws counts as timed out.
  bool wait(std::chrono::milliseconds timeout) const {  // NOLINT(modernize-use-nodiscard)
    if (is_ready()) return true;
    if (control_ != nullptr) control_->note_timeout(true);
    return shared_->wait(timeout, control_.get());
  }
  void claim() const {
    if (control_ == nullptr) return;
    control_->claim();
    control_->poll();
  }

  std::shared_ptr<shared> shared_;
  std::shared_ptr<resources::call_control> control_;
};

/// The producing side of a `future`. Copies share their state, and only the first `set` counts. If
/// all copies are destroyed without a `set`, the future fails with an unknown outcome.
template <class T>
class promise {
 public:
  using result = result_t<T>;  ///< the value or an error
  promise() : held_(std::make_shared<holder>(nullptr, std::nullopt)) {}
  /// A promise for a call of a session. Continuations run on `callbacks`. In a forked child its
  /// future fails.
  explicit promise(std::shared_ptr<callback_queue> callbacks)
      : held_(std::make_shared<holder>(std::move(callbacks), fork_mark{})) {}

  /// A future for the result. May be called any number of times.
  [[nodiscard]] future<T> get_future() const { return future<T>{held_->shared}; }
  /// Stores the result, wakes waiting threads and starts continuations. Later calls do nothing.
  void set(result value) const {
    // Keep the state alive: a continuation may destroy the last promise.
    const auto shared = held_->shared;
    shared->set(std::move(value));
  }
  /// Runs `work`, a user's code that should set this promise. If it throws, the exception is logged
  /// and the future fails: see `resources::try_callback`. `kind` is the subject of the log message.
  void fail_if_throws(std::string_view kind, absl::FunctionRef<void()> work) const {
    const auto shared = held_->shared;
    absl::Status thrown = resources::try_callback({kind, {}, shared->callbacks().get()}, work);
    if (!thrown.ok()) shared->set(std::move(thrown));
  }

 private:
  using shared_state = typename future<T>::shared;
  struct holder {
    std::shared_ptr<shared_state> shared;
    holder(std::shared_ptr<callback_queue> callbacks, std::optional<fork_mark> owner)
        : shared(std::make_shared<shared_state>(std::move(callbacks), owner)) {}
    holder(const holder&) = delete;
    holder& operator=(const holder&) = delete;
    ~holder() {  // NOLINT(bugprone-exception-escape): an exception ends the process
      if (shared->is_ready()) return;
      shared->set(
          unknown_outcome(absl::CancelledError("The session ended before the answer came.")));
    }
  };
  std::shared_ptr<holder> held_;
};

/// Returns a future that is already ready with `result`.
template <class T>
[[nodiscard]] future<T> ready_future(result_t<T> result) {
  const promise<T> p;
  p.set(std::move(result));
  return p.get_future();
}

namespace resources {

/// For the library's own combinations of futures.
struct future_access {
  template <class T>
  [[nodiscard]] static future_state<result_t<T>>& state(const future<T>& of) {
    return *of.shared_;
  }
};

/// Calls `next` with the result on the thread that sets it, so it must not wait. Unlike a
/// continuation, it does not wait behind the user's callbacks.
template <class T, class F>
void when_ready(const future<T>& source, F next) {
  if (source.control() != nullptr) source.control()->forward();
  future_access::state(source).attach_at_once(
      [next = std::move(next)](future_state<result_t<T>>& ready) { next(ready.value()); });
}

/// Records that a coroutine or an operation of Asio waits for `source`. If it ends without having
/// read the result, the call is given up, as after a `get_for` that has run out.
template <class T>
void begin_awaiting(const future<T>& source) {
  if (source.control() != nullptr) source.control()->note_timeout(true);
}

/// Like `future::then`, but `next` does not get the result, which therefore stays unread.
template <class T, class F>
void when_readable(const future<T>& source, F next) {
  if (source.control() != nullptr) source.control()->poll();
  const auto state = future_access::state(source).shared_from_this();
  std::function<void(result_t<T>)> call = [next = std::move(next)](const result_t<T>&) {
    next();
  };
  if (!state->attach(call)) state->call(call);
}

/// Returns a function that withdraws the call of `source` if that call is waiting. The function
/// does not keep the call alive.
template <class T>
[[nodiscard]] std::function<void()> withdrawal_of(const future<T>& source) {
  return [weak = std::weak_ptr{source.control()}] {
    if (const auto control = weak.lock()) control->withdraw();
  };
}

/// Wraps `change` so that its captures are not destroyed on the event loop.
template <class F>
[[nodiscard]] auto callable_off_loop(const std::shared_ptr<callback_queue>& queue, F change) {
  if constexpr (std::is_trivially_destructible_v<F>) {
    return change;
  } else {
    return [kept = owned_off_loop(queue, std::move(change))](auto&& argument) {
      return std::as_const(*kept)(std::forward<decltype(argument)>(argument));
    };
  }
}

}  // namespace resources

/// Returns a future for `change` applied to the result of `source`. `change` maps `result_t<T>` to
/// `result_t<U>`. It may run on the event loop, where waiting throws. If it throws, the result is
/// internal, with unknown certainty.
template <class U, class T, class F>
[[nodiscard]] future<U> transform(const future<T>& source, F change) {
  const auto& callbacks = resources::future_access::state(source).callbacks();
  const promise<U> p{callbacks};
  resources::when_ready(
      source,
      [p, change = resources::callable_off_loop(callbacks, std::move(change))](result_t<T>&& r) {
        p.fail_if_throws("A function of transform", [&] { p.set(change(std::move(r))); });
      });
  return p.get_future().controlled_by(source.control());
}

/// Passes the value of `source` to `next`, and returns a future for the call that `next` starts. An
/// error of `source` is passed on. `next` takes a `T`, returns a `future<U>`, and must not block.
/// If it throws: as `transform`.
template <class U, class T, class F>
[[nodiscard]] future<U> chain(const future<T>& source, F next) {
  const auto& callbacks = resources::future_access::state(source).callbacks();
  const promise<U> p{callbacks};
  const auto steps = std::make_shared<resources::call_steps>([source] { source.cancel(); });
  const auto waits = std::make_shared<resources::call_steps>(resources::withdrawal_of(source));
  resources::when_ready(
      source,
      [p,
       waits,
       weak = std::weak_ptr{steps},
       next = resources::callable_off_loop(callbacks, std::move(next))](const result_t<T>& first) {
        if (!first.ok()) return p.set(first.status());
        std::optional<future<U>> second;
        p.fail_if_throws("A function of chain", [&] { second.emplace(next(*first)); });
        if (!second) return;
        resources::when_ready(*second, [p](result_t<U>&& r) { p.set(std::move(r)); });
        waits->go_on(resources::withdrawal_of(*second));
        if (const auto alive = weak.lock()) alive->go_on([call = *second] { call.cancel(); });
      });
  const auto control = std::make_shared<resources::call_control>([steps] { steps->cancel(); });
  control->withdrawn_by([waits] { waits->cancel(); });
  control->forward();
  return p.get_future().controlled_by(control);
}

}  // namespace atomix
