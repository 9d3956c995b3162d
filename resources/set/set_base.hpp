// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::set<T>` that does not depend on the type: bytes.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/handle/handle.hpp"
#include "resources/handle/time_to_live.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix {

/// What a `set_event` reports.
enum class set_change : std::uint8_t {
  added,    ///< the element was absent before
  removed,  ///< an element was removed, or expired
  cleared,  ///< all elements were removed; the event has no element
};

/// A change of a set.
template <class T>
struct set_event {
  set_change kind;           ///< what happened
  index_t index;             ///< log index of what caused it
  std::optional<T> element;  ///< absent for `cleared`
  bool expired = false;      ///< removed because its time to live ended
  absl::Status status;       ///< not ok: the element could not be decoded, and is absent
};

/// The calls of `set` that do not depend on its type. Programs use `set<T>`.
class set_base : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "set";

  /// The number of elements. Does not transfer them.
  [[nodiscard]] future<std::uint64_t> size(freshness level = {}) const;
  /// Whether `size` is 0, as it is for a resource that was never written.
  [[nodiscard]] future<bool> is_empty(freshness level = {}) const {
    return resources::is_zero(size(level));
  }
  /// Removes all elements.
  [[nodiscard]] future<void> clear() const;

 protected:
  using bytes = std::optional<std::string>;
  using raw_event = set_event<std::string>;

  set_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] future<bool> add_bytes(std::string element, time_to_live ttl) const;
  [[nodiscard]] future<bool> remove_bytes(std::string element) const;
  [[nodiscard]] future<bool> contains_bytes(std::string element, freshness level) const;
  /// Returns up to `limit` elements after `after`; 0: all.
  [[nodiscard]] future<std::vector<std::string>> scan(
      bytes after, std::size_t limit, freshness level) const;
  [[nodiscard]] subscription listen(std::function<void(const raw_event&)> listener) const;
};

}  // namespace atomix
