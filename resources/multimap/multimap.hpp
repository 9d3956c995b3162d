// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::multimap<K, V>`: a replicated map with several values to a key.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/multimap/multimap_base.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix {

/// A multimap, empty at first, held in memory by each node. A key has each value once. `K` and `V`
/// need a `codec`; they are equal, and ordered, as their bytes are. Thread-safe.
///
/// A time to live counts in log time. It ends with a removal, at most an election timeout and a
/// tick late, never early. A negative one is refused with invalid_argument.
///
/// Certainty: after a failed write, `certainty_of` tells whether it may have taken effect.
template <class K = std::string, class V = std::string>
class multimap : public multimap_base {
 public:
  using entry = std::pair<K, V>;                       ///< a key with one of its values
  using event = multimap_event<K, V>;                  ///< what listeners get
  using listener = std::function<void(const event&)>;  ///< called in the order of the log
  using handle::remove;                                // for its error message

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  multimap(const std::shared_ptr<invoker>& session, const std::string& name)
      : multimap_base(session, name) {}

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] multimap with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] multimap under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Adds a value to a key.
  /// True if the key did not have this value. If it did, only the time to live is replaced.
  [[nodiscard]] future<bool> put(const K& key, const V& value, time_to_live ttl = {}) const {
    return put_bytes(encoded(key, value), ttl);
  }
  /// Returns the values of a key, in the configured `value_order`.
  [[nodiscard]] future<std::vector<V>> get(const K& key, freshness level = {}) const {
    return resources::all_decoded<V>(
        get_bytes(codec<K>::encode(key), level), resources::decode_one<V>);
  }
  /// Removes all values of a key, and returns them.
  [[nodiscard]] future<std::vector<V>> remove(const K& key) const {
    return resources::all_decoded<V>(
        remove_key_bytes(codec<K>::encode(key)), [](const std::string& each) {
          return resources::after_command(resources::decode_one<V>(each));
        });
  }
  /// Removes one value of a key. True if the key had it.
  [[nodiscard]] future<bool> remove(const K& key, const V& value) const {
    return remove_entry_bytes(encoded(key, value));
  }
  /// Removes a value from all keys, and returns how many keys had it. Cost: looks at every key.
  [[nodiscard]] future<std::uint64_t> remove_value(const V& value) const {
    return remove_value_bytes(codec<V>::encode(value));
  }
  /// Whether the key has at least one value.
  [[nodiscard]] future<bool> contains_key(const K& key, freshness level = {}) const {
    return contains_key_bytes(codec<K>::encode(key), level);
  }
  /// Whether this value (as encoded) is among those of the key.
  [[nodiscard]] future<bool> contains_entry(
      const K& key, const V& value, freshness level = {}) const {
    return contains_entry_bytes(encoded(key, value), level);
  }
  /// Whether any key has this value. Cost: looks at every key.
  [[nodiscard]] future<bool> contains_value(const V& value, freshness level = {}) const {
    return contains_value_bytes(codec<V>::encode(value), level);
  }
  using multimap_base::size;
  /// How many values the key has.
  [[nodiscard]] future<std::uint64_t> count(const K& key, freshness level = {}) const {
    return size_of(codec<K>::encode(key), level);
  }
  /// Returns up to `count` entries after `after` (from the start if absent), ordered by key, then
  /// value; 0: all. Use it to page through large maps. The pages are not one consistent snapshot.
  [[nodiscard]] future<std::vector<entry>> entries(
      const std::optional<entry>& after = {}, std::size_t count = 0, freshness level = {}) const {
    const auto from = after ? std::optional{encoded(after->first, after->second)} : std::nullopt;
    return resources::all_decoded<entry>(scan(from, count, level), resources::decode_pair<K, V>);
  }

  /// Calls `callback` after each change.
  [[nodiscard]] subscription on_change(listener callback) const {
    return listen([callback = std::move(callback)](const raw_event& raw) {
      event typed_event{raw.kind, raw.index, {}, raw.expired, raw.status};
      if (raw.entry) {
        absl::StatusOr<entry> decoded = resources::decode_pair<K, V>(*raw.entry);
        typed_event.status.Update(decoded.status());
        if (decoded.ok()) typed_event.entry = *std::move(decoded);
      }
      callback(typed_event);
    });
  }

 private:
  static entry_bytes encoded(const K& key, const V& value) {
    return {codec<K>::encode(key), codec<V>::encode(value)};
  }
};

}  // namespace atomix
