// SPDX-License-Identifier: Apache-2.0
/// \file Notifies listeners when a handle loses a lock, a leadership or a membership.
#pragma once

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/callbacks/callback_queue.hpp"
#include "resources/handle/callbacks/off_loop.hpp"
#include "resources/handle/holding.hpp"
#include "resources/handle/listening.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace atomix::resources {

/// Reports each loss once to all current listeners. If there are none, the first later listener
/// gets it: the session may end between a grant and `listen`. Thread-safe.
/// Requires: owned by a shared pointer.
template <class T>
class loss_notifier : public std::enable_shared_from_this<loss_notifier<T>> {
 public:
  using listener = std::function<void(T)>;

  /// Listeners run on `notices`; null: on the thread that calls `lose`. `resource` and `kind`
  /// describe a listener that throws. Requires: `kind` is a string literal.
  explicit loss_notifier(
      std::shared_ptr<callback_queue> notices = nullptr,
      std::string resource = {},
      const char* kind = "An on_lost listener")
      : notices_(std::move(notices)), resource_(std::move(resource)), kind_(kind) {}

  /// Records that `what` is held from now on, at most until `deadline` (null: no deadline). An
  /// earlier loss that was not reported is dropped.
  void hold(T what, std::shared_ptr<grant_deadline> deadline = nullptr) {
    const auto next = holding::until(std::move(deadline));
    std::unique_lock lock{mutex_};
    const auto before = std::exchange(state_, next);
    if (doubts_ != 0) in_doubt_ = next->doubt();
    held_ = what;
    missed_.reset();
    const round fresh{std::move(what), ++holdings_};
    lock.unlock();
    if (before != nullptr) before->give_up();
    const auto report = [weak = this->weak_from_this(), fresh] {
      if (const auto self = weak.lock()) self->schedule(std::make_shared<round>(fresh));
    };
    if (!next->on_lost(report)) report();
  }
  /// Reports the loss of what is held, if anything is.
  void lose() {
    if (const auto state = current()) state->lose();
  }
  /// Ends the holding without a notification.
  void give_up() {
    if (const auto state = current()) state->give_up();
  }
  /// Whether `what` is held. It turns false as soon as it is lost, before listeners are called.
  [[nodiscard]] bool is_held(const T& what) const { return state_of(what)->is_held(); }
  /// Returns the holding of `what`. If `what` is not the last thing that was held, the result is
  /// already lost.
  [[nodiscard]] std::shared_ptr<holding> state_of(const T& what) const {
    if (!made_.is_inherited()) {
      const std::lock_guard lock{mutex_};
      if (held_ == what) return state_;
    }
    auto none = holding::until(nullptr);
    none->lose();
    return none;
  }
  /// As `holding::doubt`, also for a grant that arrives meanwhile: the call may release that too.
  /// Shared, so that a completion can cancel it.
  [[nodiscard]] std::shared_ptr<listening> doubt() {
    if (made_.is_inherited()) return std::make_shared<listening>();
    const std::lock_guard lock{mutex_};
    if (doubts_++ == 0 && state_ != nullptr) in_doubt_ = state_->doubt();
    return std::make_shared<listening>([self = this->shared_from_this()] {
      const std::lock_guard later{self->mutex_};
      if (--self->doubts_ == 0) self->in_doubt_.cancel();
    });
  }

  /// Calls `callback` for each loss, while the result lives; at once, on the caller's thread, for a
  /// loss that was not reported yet.
  [[nodiscard]] listening listen(const listener& callback) {
    if (made_.is_inherited()) return {};
    const auto [id, missed] = add(kept_off_loop(notices_, callback));
    if (missed) call(callback, *missed);
    return listening{[weak = this->weak_from_this(), number = id] {
      if (const auto self = weak.lock()) self->forget(number);
    }};
  }

 private:
  using all = std::map<std::uint64_t, listener>;
  /// The report of one loss. The mutex guards the numbers of listeners.
  struct round {
    T what;
    std::uint64_t holding = 0;
    std::uint64_t last_called = 0;
    std::uint64_t last_due = 0;  // the newest listener when the first one was called
  };

  [[nodiscard]] std::shared_ptr<holding> current() const {
    if (made_.is_inherited()) return nullptr;
    const std::lock_guard lock{mutex_};
    return state_;
  }
  void call(const listener& callback, const T& what) const {
    run_callback({kind_, resource_, notices_.get()}, [&] { callback(what); });
  }
  void schedule(const std::shared_ptr<round>& loss) {
    run_on(notices_, [self = this->shared_from_this(), loss] { self->notify(loss); });
  }
  // Each listener is a callback of its own, so that one that blocks does not delay the others.
  void notify(const std::shared_ptr<round>& loss) {
    const auto [next, others] = take_next(*loss);
    if (next && notices_ == nullptr) call(next, loss->what);
    for (std::size_t i = 0; i < others; ++i)
      schedule(loss);
    if (next && notices_ != nullptr) call(next, loss->what);
  }
  // Returns the next listener. For the first of a round, also returns how many others there are.
  std::pair<listener, std::size_t> take_next(round& loss) {
    const std::lock_guard lock{mutex_};
    const bool is_first = loss.last_called == 0;
    if (is_first) loss.last_due = last_;
    const auto next = listeners_.upper_bound(loss.last_called);
    const auto end = listeners_.upper_bound(loss.last_due);
    if (next == end) {
      if (is_first && loss.holding == holdings_) missed_ = loss.what;
      return {nullptr, 0};
    }
    loss.last_called = next->first;
    return {next->second, is_first ? listeners_.size() - 1 : 0};
  }
  std::pair<std::uint64_t, std::optional<T>> add(listener callback) {
    const std::lock_guard lock{mutex_};
    listeners_.emplace(++last_, std::move(callback));
    return {last_, std::exchange(missed_, std::nullopt)};
  }
  void forget(std::uint64_t id) {
    // A listener may own the last reference to a handle, so it is destroyed outside the lock.
    typename all::node_type ended;
    const std::lock_guard lock{mutex_};
    ended = listeners_.extract(id);
  }

  const std::shared_ptr<callback_queue> notices_;
  const std::string resource_;
  const char* const kind_;
  const fork_mark made_;
  mutable std::mutex mutex_;  // guards all below
  std::optional<T> held_;     // the last thing that was held; it may be lost by now
  std::shared_ptr<holding> state_;
  std::uint64_t doubts_ = 0;
  listening in_doubt_;          // of `state_`, while there are doubts
  std::uint64_t holdings_ = 0;  // counts the holdings, to order them with their notices
  std::optional<T> missed_;     // lost while there was no listener
  std::uint64_t last_ = 0;
  all listeners_;
};

}  // namespace atomix::resources
