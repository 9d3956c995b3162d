// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::set<T>`: a replicated set, each operation atomic.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/set/set_base.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix {

/// A set, empty at first, held in memory by each node. `T` needs a `codec`. Elements are equal, and
/// ordered, as their bytes are (numbers are decimal text: "10" comes before "9"). Thread-safe.
///
/// A time to live counts in log time. It ends with a removal, at most an election timeout and a
/// tick late, never early. A negative one is refused with invalid_argument.
///
/// Certainty: after a failed write, `certainty_of` tells whether it may have taken effect.
template <class T = std::string>
class set : public set_base {
 public:
  using event = set_event<T>;                          ///< what listeners get
  using listener = std::function<void(const event&)>;  ///< called in the order of the log
  using handle::remove;                                // for its error message

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  set(const std::shared_ptr<invoker>& session, const std::string& name) : set_base(session, name) {}

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] set with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] set under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Adds an element.
  /// True if it was not there. If it was, only its time to live is replaced (none: for ever), so
  /// adding an element again in time keeps it.
  [[nodiscard]] future<bool> add(const T& element, time_to_live ttl = {}) const {
    return add_bytes(codec<T>::encode(element), ttl);
  }
  /// Removes an element. True if it was there.
  [[nodiscard]] future<bool> remove(const T& element) const {
    return remove_bytes(codec<T>::encode(element));
  }
  /// Whether an element with the same encoded bytes is there.
  [[nodiscard]] future<bool> contains(const T& element, freshness level = {}) const {
    return contains_bytes(codec<T>::encode(element), level);
  }

  /// Returns all elements at one moment, in order.
  [[nodiscard]] future<std::vector<T>> values(freshness level = {}) const {
    return values_after(std::nullopt, 0, level);
  }
  /// Returns up to `count` elements after `after` (from the start if absent), or an empty list at
  /// the end. Use it to page through large sets. The pages are not one consistent snapshot.
  [[nodiscard]] future<std::vector<T>> values_after(
      const std::optional<T>& after, std::size_t count, freshness level = {}) const {
    return resources::all_decoded<T>(
        scan(resources::encode_optional(after), count, level), resources::decode_one<T>);
  }

  /// Calls `callback` after each change.
  [[nodiscard]] subscription on_change(listener callback) const {
    return listen(resources::element_listener<set_event, T>(std::nullopt, std::move(callback)));
  }
  /// Reports each new element. A renewed time to live is not reported.
  [[nodiscard]] subscription on_add(listener callback) const {
    return listen(
        resources::element_listener<set_event, T>(set_change::added, std::move(callback)));
  }
  /// Reports each removal, including expiry. `clear` is reported once, without an element.
  [[nodiscard]] subscription on_remove(listener callback) const {
    return listen(
        resources::element_listener<set_event, T>(set_change::removed, std::move(callback)));
  }
};

}  // namespace atomix
