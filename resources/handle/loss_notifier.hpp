// SPDX-License-Identifier: Apache-2.0
/// \file What a handle held and lost without its own doing, and who hears of that.
#pragma once

#include "resources/handle/callback_queue.hpp"
#include "resources/handle/listening.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

namespace atomix::resources {

/// Each loss is told once to all who listen at that moment. One of which nobody heard yet is kept
/// for the first who comes to listen: the session may end between a grant and that. Thread-safe.
/// Requires: owned by a shared pointer.
template <class T>
class loss_notifier : public std::enable_shared_from_this<loss_notifier<T>> {
 public:
  using listener = std::function<void(T)>;

  /// Listeners run on `notices`; null: on the thread that tells of the loss.
  explicit loss_notifier(std::shared_ptr<callback_queue> notices = nullptr)
      : notices_(std::move(notices)) {}

  /// From now on `what` is held. What went before concerns nobody any more.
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
      self->tell(what, holding);
    });
  }
  /// By its owner: nobody is told.
  void give_up() { end(); }
  /// False as soon as it is lost, before listeners hear of it.
  [[nodiscard]] bool is_held(const T& what) const {
    const std::lock_guard lock{mutex_};
    return held_ == what;
  }

  /// Calls `hear` for each loss, while the result lives; at once, on the caller's thread, if there
  /// is one of which nobody heard.
  [[nodiscard]] listening listen(listener hear) {  // NOLINT(performance-unnecessary-value-param)
    const auto [id, missed] = add(hear);
    if (missed) hear(*missed);
    return listening{[weak = this->weak_from_this(), number = id] {
      if (const auto self = weak.lock()) self->forget(number);
    }};
  }

 private:
  using all = std::map<std::uint64_t, listener>;

  std::pair<std::optional<T>, std::uint64_t> end() {
    const std::lock_guard lock{mutex_};
    return {std::exchange(held_, std::nullopt), holdings_};
  }
  void tell(const T& what, std::uint64_t holding) {
    bool told = false;
    // All may cancel before their turn comes: then it is for who listens next.
    while (!told) {
      const all listeners = listeners_or_keep(what, holding);
      if (listeners.empty()) return;
      for (const auto& [id, hear] : listeners) {
        if (!is_listening(id)) continue;
        hear(what);
        told = true;
      }
    }
  }
  std::pair<std::uint64_t, std::optional<T>> add(const listener& hear) {
    const std::lock_guard lock{mutex_};
    listeners_.emplace(++last_, hear);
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
  mutable std::mutex mutex_;  // guards all below
  std::optional<T> held_;
  std::uint64_t holdings_ = 0;  // until now, for the order of holdings and notices
  std::optional<T> missed_;     // lost, and nobody listened
  std::uint64_t last_ = 0;
  all listeners_;
};

}  // namespace atomix::resources
