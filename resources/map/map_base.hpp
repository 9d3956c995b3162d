// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::map<K, V>` that does not depend on the types: bytes.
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

namespace resources {
class map_copy;
}  // namespace resources

/// What a `map_event` reports.
enum class map_change : std::uint8_t {
  added,    ///< a key that was absent was written
  updated,  ///< an existing key was written, even with the same value
  removed,  ///< an entry was removed, or expired
  cleared,  ///< all entries were removed; the event has no key
};

/// A change of a map.
template <class K, class V>
struct map_event {
  map_change kind;             ///< what happened
  index_t index;               ///< log index of what caused it
  std::optional<K> key;        ///< absent for `cleared`
  std::optional<V> old_value;  ///< for `updated` and `removed`
  std::optional<V> new_value;  ///< for `added` and `updated`
  bool expired = false;        ///< removed because its time to live ended
  absl::Status status;  ///< not ok: a key or value could not be decoded, and that field is absent
};

/// The calls of `map` that do not depend on its types. Programs use `map<K, V>`.
class map_base : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "map";

  /// The number of entries. Does not transfer them.
  [[nodiscard]] future<std::uint64_t> size(freshness level = {}) const;
  /// Whether `size` is 0, as it is for a resource that was never written.
  [[nodiscard]] future<bool> is_empty(freshness level = {}) const {
    return resources::is_zero(size(level));
  }
  /// Removes all entries.
  [[nodiscard]] future<void> clear() const;

 protected:
  using bytes = std::optional<std::string>;
  using raw_event = map_event<std::string, std::string>;
  struct entry_bytes {
    std::string key;
    std::string value;
  };
  struct scan_range {
    bool keys = false;
    bool values = false;
    bytes after;
    std::size_t limit = 0;  // 0: all
  };
  struct scanned {
    std::vector<std::string> keys;
    std::vector<std::string> values;
  };

  map_base(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), type_name) {}

  [[nodiscard]] future<bool> contains_key_bytes(std::string key, freshness level) const;
  [[nodiscard]] future<bool> contains_value_bytes(std::string value, freshness level) const;
  [[nodiscard]] future<bytes> get_bytes(std::string key, freshness level) const;
  [[nodiscard]] future<scanned> scan(scan_range range, freshness level) const;

  [[nodiscard]] future<bytes> put_bytes(entry_bytes entry, time_to_live ttl) const;
  [[nodiscard]] future<void> set_bytes(entry_bytes entry, time_to_live ttl) const;
  [[nodiscard]] future<bytes> put_if_absent_bytes(entry_bytes entry, time_to_live ttl) const;
  [[nodiscard]] future<bytes> remove_bytes(std::string key) const;
  [[nodiscard]] future<bool> remove_if_bytes(entry_bytes entry) const;
  [[nodiscard]] future<bytes> replace_bytes(entry_bytes entry, time_to_live ttl) const;
  [[nodiscard]] future<bool> replace_if_bytes(
      entry_bytes entry, std::string expect, time_to_live ttl) const;

  /// Subscribes to the changes of one key, or of all if `key` is absent.
  [[nodiscard]] subscription listen(
      bytes key, std::function<void(const raw_event&)> listener) const;
  /// Returns a local copy of the map, and the subscription that keeps it up to date.
  [[nodiscard]] std::pair<std::shared_ptr<resources::map_copy>, subscription> copy() const;
};

}  // namespace atomix
