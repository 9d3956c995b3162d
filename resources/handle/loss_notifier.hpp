// SPDX-License-Identifier: Apache-2.0
/// \file Notifies listeners when a handle loses a lock, a leadership or a membership.
#pragma once

#include "resources/handle/callback_guard.hpp"
#include "resources/handle/callback_queue.hpp"
#include "resources/handle/listening.hpp"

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

  /// From now on `what` is held. An earlier loss that was not reported is dropped.
  void hold(T what) {
    const std::lock_guard lock{mutex_};
    held_ = std::move(what);
    ++holdings_;
    missed_.reset();
  }
  /// Nothing if nothing is held.
  void lose() {
    const auto [what, holding] = end();
    if (!what) return;
    run_on(notices_, [self = this->shared_from_this(), what = *what, holding = holding] {
      self->notify(what, holding);
    });
  }
  /// Ends the holding without a notification.
  void give_up() { end(); }
  /// False as soon as it is lost, before listeners are called.
  [[nodiscard]] bool is_held(const T& what) const {
    const std::lock_guard lock{mutex_};
    return held_ == what;
  }

  /// Calls `callback` for each loss, while the result lives; at once, on the caller's thread, for a
  /// loss that was not reported yet.
  [[nodiscard]] listening listen(const listener& callback) {
    const auto [id, missed] = add(callback);
    if (missed) call(callback, *missed);
    return listening{[weak = this->weak_from_this(), number = id] {
      if (const auto self = weak.lock()) self->forget(number);
    }};
  }

 private:
  using all = std::map<std::uint64_t, listener>;

  void call(const listener& callback, const T& what) const {
    run_callback({kind_, resource_, notices_.get()}, [&] { callback(what); });
  }
  std::pair<std::optional<T>, std::uint64_t> end() {
    const std::lock_guard lock{mutex_};
    return {std::exchange(held_, std::nullopt), holdings_};
  }
  void notify(const T& what, std::uint64_t holding) {
    bool notified = false;
    // All listeners may cancel before they are called: then the next one gets the loss.
    while (!notified) {
      const all listeners = listeners_or_keep(what, holding);
      if (listeners.empty()) return;
      for (const auto& [id, callback] : listeners) {
        if (!is_listening(id)) continue;
        call(callback, what);
        notified = true;
      }
    }
  }
  std::pair<std::uint64_t, std::optional<T>> add(const listener& callback) {
    const std::lock_guard lock{mutex_};
    listeners_.emplace(++last_, callback);
    return {last_, std::exchange(missed_, std::nullopt)};
  }
  void forget(std::uint64_t id) {
    // What a listener holds may be the last of a handle: not to be destroyed under the lock.
    typename all::node_type ended;
    const std::lock_guard lock{mutex_};
    ended = listeners_.extract(id);
  }
  all listeners_or_keep(const T& what, std::uint64_t holding) {
    const std::lock_guard lock{mutex_};
    if (listeners_.empty() && holding == holdings_) missed_ = what;
    return listeners_;
  }
  bool is_listening(std::uint64_t id) {
    const std::lock_guard lock{mutex_};
    return listeners_.contains(id);
  }

  const std::shared_ptr<callback_queue> notices_;
  const std::string resource_;
  const char* const kind_;
  mutable std::mutex mutex_;  // guards all below
  std::optional<T> held_;
  std::uint64_t holdings_ = 0;  // until now, for the order of holdings and notices
  std::optional<T> missed_;     // lost while there was no listener
  std::uint64_t last_ = 0;
  all listeners_;
};

}  // namespace atomix::resources
