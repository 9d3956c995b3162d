// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::multimap<K, V>` that does not depend on the types: bytes.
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

/// In which order the values of a key are listed.
enum class value_order : std::uint8_t {
  insertion,  ///< the oldest first
  natural,    ///< sorted by their bytes
};

/// The settings of one multimap, for all clients.
struct multimap_config {
  value_order order = value_order::insertion;  ///< of the values that `get` returns
};

/// What a `multimap_event` reports.
enum class multimap_change : std::uint8_t {
  added,    ///< a key got a value that it did not have
  removed,  ///< an entry was removed, or expired
  cleared,  ///< all entries were removed; the event has no entry
};

/// A change of a multimap.
template <class K, class V>
struct multimap_event {
  multimap_change kind;                  ///< what happened
  index_t index;                         ///< log index of what caused it
  std::optional<std::pair<K, V>> entry;  ///< absent for `cleared`
  bool expired = false;                  ///< removed because its time to live ended
  absl::Status status;                   ///< not ok: the entry could not be decoded, and is absent
};

/// The calls of `multimap` that do not depend on its types. Programs use `multimap<K, V>`.
class multimap_base : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "multimap";

  /// The number of values of all keys together.
  [[nodiscard]] future<std::uint64_t> size(freshness level = {}) const {
    return size_of({}, level);
  }
  /// Whether `size` is 0, as it is for a resource that was never written.
  [[nodiscard]] future<bool> is_empty(freshness level = {}) const {
    return resources::is_zero(size(level));
  }
  /// Removes all entries.
  [[nodiscard]] future<void> clear() const;
  /// Sets the configuration, unless that was done before, and returns the configuration in force.
  [[nodiscard]] future<multimap_config> configure(const multimap_config& wanted) const;

 protected:
  using bytes = std::optional<std::string>;
  using entry_bytes = std::pair<std::string, std::string>;
  using byte_strings = std::vector<std::string>;
  using raw_event = multimap_event<std::string, std::string>;

  multimap_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] future<std::uint64_t> size_of(bytes key, freshness level) const;
  [[nodiscard]] future<bool> put_bytes(entry_bytes entry, time_to_live ttl) const;
  [[nodiscard]] future<byte_strings> remove_key_bytes(std::string key) const;
  [[nodiscard]] future<bool> remove_entry_bytes(entry_bytes entry) const;
  [[nodiscard]] future<std::uint64_t> remove_value_bytes(std::string value) const;
  [[nodiscard]] future<byte_strings> get_bytes(std::string key, freshness level) const;
  [[nodiscard]] future<bool> contains_key_bytes(std::string key, freshness level) const;
  [[nodiscard]] future<bool> contains_entry_bytes(entry_bytes entry, freshness level) const;
  [[nodiscard]] future<bool> contains_value_bytes(std::string value, freshness level) const;
  /// Returns up to `limit` entries after `after`; 0: all.
  [[nodiscard]] future<std::vector<entry_bytes>> scan(
      std::optional<entry_bytes> after, std::size_t limit, freshness level) const;
  [[nodiscard]] subscription listen(std::function<void(const raw_event&)> listener) const;
};

}  // namespace atomix
