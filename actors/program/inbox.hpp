// SPDX-License-Identifier: Apache-2.0
/// \file A queue of arrived items, or of the calls that wait for one.
#pragma once

#include "resources/handle/future.hpp"

#include <deque>
#include <utility>

namespace atomix::actors {

template <class T>
class inbox {
 public:
  /// Gives the item to a waiting call and returns false, or queues it and returns true.
  bool put(T&& arrived) {
    forget_cancelled();
    if (waiting_.empty()) {
      unread_.push_back(std::move(arrived));
      return true;
    }
    take_first(waiting_).set(std::move(arrived));
    return false;
  }

  [[nodiscard]] future<T> take() {
    if (!unread_.empty()) return ready_future<T>(take_first(unread_));
    if (!end_.ok()) return ready_future<T>(end_);
    forget_cancelled();
    return waiting_.emplace_back().get_future();
  }

  /// Fails all waiting calls. Items that have already arrived can still be taken.
  void close(const absl::Status& why) {
    end_.Update(why);
    for (const promise<T>& each : std::exchange(waiting_, {}))
      each.set(why);
  }

  [[nodiscard]] const std::deque<T>& unread() const { return unread_; }
  /// Why the inbox was closed; ok while it is open.
  [[nodiscard]] const absl::Status& end() const { return end_; }

 private:
  template <class Element>
  static Element take_first(std::deque<Element>& all) {
    Element first = std::move(all.front());
    all.pop_front();
    return first;
  }
  void forget_cancelled() {
    while (!waiting_.empty() && waiting_.front().get_future().is_ready())
      waiting_.pop_front();
  }

  std::deque<T> unread_;
  std::deque<promise<T>> waiting_;
  absl::Status end_;
};

}  // namespace atomix::actors
