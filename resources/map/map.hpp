// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::map<K, V>`: a replicated map, each operation atomic.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/map/map_base.hpp"
#include "resources/map/map_cache.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix {

/// A map, empty at first, held in memory by each node. `K` and `V` need a `codec`. Keys are equal,
/// and ordered, as their bytes are (numbers are decimal text: "10" comes before "9"). Thread-safe.
///
/// A time to live counts from the write in log time. It ends with a removal, at most an election
/// timeout and a tick late, never early. Every write of a key replaces it. A negative one is
/// refused with invalid_argument.
///
/// Certainty: after a failed write, `certainty_of` tells whether it may have taken effect.
template <class K = std::string, class V = std::string>
class map : public map_base {
 public:
  using event = map_event<K, V>;                       ///< what listeners get
  using listener = std::function<void(const event&)>;  ///< called in the order of the log
  using handle::remove;                                // for its error message

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  map(std::shared_ptr<invoker> session, std::string name)
      : map_base(std::move(session), std::move(name)) {}

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] map with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] map under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Whether the key has an entry. Does not transfer the value.
  [[nodiscard]] future<bool> contains_key(const K& key, freshness level = {}) const {
    return contains_key_bytes(codec<K>::encode(key), level);
  }
  /// Whether any entry has this value (as encoded). Cost: looks at every entry.
  [[nodiscard]] future<bool> contains_value(const V& value, freshness level = {}) const {
    return contains_value_bytes(codec<V>::encode(value), level);
  }
  /// The key's value; absent if it has none.
  /// Errors: those of the codec, if the bytes are not a valid `V`.
  [[nodiscard]] future<std::optional<V>> get(const K& key, freshness level = {}) const {
    auto stored = get_bytes(codec<K>::encode(key), level);
    if constexpr (std::is_same_v<V, std::string>) {
      return stored;
    } else {
      return resources::decoded<std::optional<V>>(stored, resources::decode_optional<V>);
    }
  }
  /// Returns the key's value, or `otherwise` for an absent key. Writes nothing, and hides no error.
  [[nodiscard]] future<V> get_or_default(const K& key, V otherwise, freshness level = {}) const {
    return resources::decoded<V>(
        get(key, level), [otherwise = std::move(otherwise)](const std::optional<V>& found) {
          return found.value_or(otherwise);
        });
  }

  /// Writes the entry, and returns the previous value; absent if the key is new.
  [[nodiscard]] future<std::optional<V>> put(
      const K& key, const V& value, time_to_live ttl = {}) const {
    return previous(put_bytes(encoded(key, value), ttl));
  }
  /// Writes the entry. Unlike `put`, it does not return the previous value, which is cheaper for
  /// clients and servers.
  [[nodiscard]] future<void> set(const K& key, const V& value, time_to_live ttl = {}) const {
    return set_bytes(encoded(key, value), ttl);
  }
  /// Writes the entry only if the key is new. Returns nothing if it was written, else the existing
  /// value.
  [[nodiscard]] future<std::optional<V>> put_if_absent(
      const K& key, const V& value, time_to_live ttl = {}) const {
    return previous(put_if_absent_bytes(encoded(key, value), ttl));
  }
  /// Removes the entry, and returns its value; absent if there was none.
  [[nodiscard]] future<std::optional<V>> remove(const K& key) const {
    return previous(remove_bytes(codec<K>::encode(key)));
  }
  /// Removes the entry if its value is `value` (as encoded). Returns whether it was removed.
  [[nodiscard]] future<bool> remove(const K& key, const V& value) const {
    return remove_if_bytes(encoded(key, value));
  }
  /// Overwrites an existing entry, and returns its previous value. Writes nothing if the key is
  /// absent.
  [[nodiscard]] future<std::optional<V>> replace(
      const K& key, const V& value, time_to_live ttl = {}) const {
    return previous(replace_bytes(encoded(key, value), ttl));
  }
  /// Writes `update` if the value is `expect` (as encoded). Returns whether it was written.
  [[nodiscard]] future<bool> replace(
      const K& key, const V& expect, const V& update, time_to_live ttl = {}) const {
    return replace_if_bytes(encoded(key, update), codec<V>::encode(expect), ttl);
  }

  /// All keys at one moment, in order.
  [[nodiscard]] future<std::vector<K>> keys(freshness level = {}) const {
    return resources::decoded<std::vector<K>>(scan({true, false, {}, 0}, level), decode_keys);
  }
  /// All values at one moment, in the order of their keys.
  [[nodiscard]] future<std::vector<V>> values(freshness level = {}) const {
    return resources::decoded<std::vector<V>>(scan({false, true, {}, 0}, level), decode_values);
  }
  using entry_list = std::vector<std::pair<K, V>>;  ///< in the order of the keys
  /// All entries at one moment. Errors: resource_exhausted – over 32 MiB: use `entries_after`.
  [[nodiscard]] future<entry_list> entries(freshness level = {}) const {
    return entries_after(std::nullopt, 0, level);
  }
  /// Returns up to `count` entries after the key `after` (from the start if absent), or an empty
  /// list at the end. Use it to page through large maps. The pages are not one consistent snapshot.
  [[nodiscard]] future<entry_list> entries_after(
      const std::optional<K>& after, std::size_t count, freshness level = {}) const {
    return resources::decoded<entry_list>(
        scan({true, true, resources::encode_optional(after), count}, level), decode_entries);
  }

  /// A copy of the map in this process, which follows each change.
  [[nodiscard]] map_cache<K, V> cache() const {
    auto [entries, changes] = copy();
    return {std::move(entries), std::move(changes)};
  }

  /// Calls `callback` after each change of the map, or of one key. `on_change`
  /// and `on_remove` report `clear` too: once, as `cleared`, without a key.
  [[nodiscard]] subscription on_change(listener callback) const {
    return on({}, {}, std::move(callback));
  }
  /// Reports each change of this key, and `clear`.
  [[nodiscard]] subscription on_change(const K& key, listener callback) const {
    return on(key, {}, std::move(callback));
  }
  /// Reports each write of a key that was absent.
  [[nodiscard]] subscription on_add(listener callback) const {
    return on({}, map_change::added, std::move(callback));
  }
  /// Reports each write of this key while it was absent.
  [[nodiscard]] subscription on_add(const K& key, listener callback) const {
    return on(key, map_change::added, std::move(callback));
  }
  /// Reports each write of a key that was present, even with the same value.
  [[nodiscard]] subscription on_update(listener callback) const {
    return on({}, map_change::updated, std::move(callback));
  }
  /// Reports each write of this key while it was present.
  [[nodiscard]] subscription on_update(const K& key, listener callback) const {
    return on(key, map_change::updated, std::move(callback));
  }
  /// Reports each removal, including expiry.
  [[nodiscard]] subscription on_remove(listener callback) const {
    return on({}, map_change::removed, std::move(callback));
  }
  /// Reports each removal or expiry of this key, and `clear`.
  [[nodiscard]] subscription on_remove(const K& key, listener callback) const {
    return on(key, map_change::removed, std::move(callback));
  }

 private:
  static entry_bytes encoded(const K& key, const V& value) {
    return {codec<K>::encode(key), codec<V>::encode(value)};
  }
  static future<std::optional<V>> previous(const future<bytes>& stored) {
    return resources::decoded<std::optional<V>>(stored, resources::decode_previous<V>);
  }
  static absl::StatusOr<std::vector<K>> decode_keys(const scanned& from) {
    return resources::decode_all<K>(from.keys, resources::decode_one<K>);
  }
  static absl::StatusOr<std::vector<V>> decode_values(const scanned& from) {
    return resources::decode_all<V>(from.values, resources::decode_one<V>);
  }
  static absl::StatusOr<entry_list> decode_entries(const scanned& from) {
    absl::StatusOr<std::vector<K>> keys = decode_keys(from);
    if (!keys.ok()) return keys.status();
    absl::StatusOr<std::vector<V>> values = decode_values(from);
    if (!values.ok()) return values.status();
    if (keys->size() != values->size()) return absl::InternalError("A key without a value.");
    entry_list result;
    result.reserve(keys->size());
    for (std::size_t i = 0; i < keys->size(); ++i)
      result.emplace_back(std::move((*keys)[i]), std::move((*values)[i]));
    return result;
  }
  [[nodiscard]] subscription on(
      const std::optional<K>& key, std::optional<map_change> only, listener callback) const {
    bytes encoded_key = resources::encode_optional(key);
    return listen(
        std::move(encoded_key), [only, callback = std::move(callback)](const raw_event& raw) {
          if (!resources::is_wanted(only, raw.kind)) return;
          event typed_event{raw.kind, raw.index, {}, {}, {}, raw.expired, raw.status};
          typed_event.key = resources::decode_part<K>(raw.key, typed_event.status);
          typed_event.old_value = resources::decode_part<V>(raw.old_value, typed_event.status);
          typed_event.new_value = resources::decode_part<V>(raw.new_value, typed_event.status);
          callback(typed_event);
        });
  }
};

}  // namespace atomix
