// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::queue<T>`: a replicated queue, first in, first out.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/queue/queue_base.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix {

/// A queue, empty at first, held in memory by each node: at most 1,000,000 elements and 256 MiB.
/// `T` needs a `codec`. Thread-safe.
///
/// An element is given to one client once. If that client ends before it has worked on it, the
/// element is lost: `atomix::tasks` would give it to another client. If `poll` or `take` cannot
/// decode an element, they put it back at the head and return the codec's error: a
/// `queue<std::string>` can remove it. The second time it goes to the end, behind later elements,
/// and this client's next `poll` or `take` waits for a quarter of a second.
///
/// Certainty: after a failed write, `certainty_of` tells whether it may have taken effect.
template <class T = std::string>
class queue : public queue_base {
 public:
  using event = queue_event<T>;                        ///< what listeners get
  using listener = std::function<void(const event&)>;  ///< called in the order of the log
  using maybe = std::optional<T>;  ///< an element, or none if the queue was empty
  using handle::remove;            // for its error message

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  queue(const std::shared_ptr<invoker>& session, const std::string& name)
      : queue_base(session, name) {}

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] queue with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] queue under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Adds an element at the end. Errors: resource_exhausted – the queue is full.
  [[nodiscard]] future<void> offer(const T& element) const {
    return offer_bytes(codec<T>::encode(element));
  }
  /// Removes and returns the first element; absent if the queue is empty. It is `take` without a
  /// wait, and with the fence of `under`: a call that is cancelled or never read removes nothing.
  /// It needs two commands, so a later call may overtake it unless you await its result.
  [[nodiscard]] future<maybe> poll() const { return removed(begin_poll()); }
  /// Removes and returns the first element, or waits for one. Waiting calls are served in order.
  /// The wait ends when the future is cancelled, or when its last copy is destroyed without a
  /// continuation. An element that was never read then returns to its position in the queue.
  [[nodiscard]] future<T> take() const {
    return resources::decoded<T>(
        removed(begin_take({})), [](const maybe& element) -> absl::StatusOr<T> {
          if (!element) return absl::InternalError("The wait ended without an element.");
          return *element;
        });
  }
  /// Like `take()`, but returns nothing after `timeout`.
  /// Errors: invalid_argument – `timeout` is negative; deadline_exceeded – the cluster has not
  ///         answered 2 s after the timeout. A late element then returns to the queue.
  [[nodiscard]] future<maybe> take(std::chrono::milliseconds timeout) const {
    return removed(begin_take(timeout));
  }
  /// Returns the first element without removing it.
  [[nodiscard]] future<maybe> peek(freshness level = {}) const {
    return resources::decoded<maybe>(peek_bytes(level), resources::decode_optional<T>);
  }
  /// Removes the first element that is equal; false if there is none.
  [[nodiscard]] future<bool> remove(const T& element) const {
    return remove_bytes(codec<T>::encode(element));
  }
  /// Whether an element with the same encoded bytes is there.
  [[nodiscard]] future<bool> contains(const T& element, freshness level = {}) const {
    return contains_bytes(codec<T>::encode(element), level);
  }
  /// Returns up to `count` elements after the position `after`, in order; 0: all. Use it to page
  /// through large queues. The pages are not one consistent snapshot.
  [[nodiscard]] future<std::vector<queued<T>>> elements(
      index_t after = {}, std::size_t count = 0, freshness level = {}) const {
    return resources::all_decoded<queued<T>>(
        scan(after, count, level), [](const auto& each) -> absl::StatusOr<queued<T>> {
          absl::StatusOr<T> element = resources::decode_one<T>(each.element);
          if (!element.ok()) return element.status();
          return queued<T>{each.place, *std::move(element)};
        });
  }

  /// Calls `callback` after each change.
  [[nodiscard]] subscription on_change(listener callback) const {
    return listen(resources::element_listener<queue_event, T>(std::nullopt, std::move(callback)));
  }
  /// Reports each element that enters the queue. The listener does not consume it.
  [[nodiscard]] subscription on_add(listener callback) const {
    return listen(
        resources::element_listener<queue_event, T>(queue_change::added, std::move(callback)));
  }
  /// Reports each removal. `clear` is reported once, without an element.
  [[nodiscard]] subscription on_remove(listener callback) const {
    return listen(
        resources::element_listener<queue_event, T>(queue_change::removed, std::move(callback)));
  }

 private:
  static future<maybe> removed(const removal& call) {
    return resources::decoded<maybe>(
        call.element,
        [put_back = call.put_back, keep = call.keep](const bytes& raw) -> absl::StatusOr<maybe> {
          absl::StatusOr<maybe> element = resources::decode_optional<T>(raw);
          if (raw && !element.ok()) return put_back(*raw, element.status());
          keep();
          return element;
        });
  }
};

}  // namespace atomix
