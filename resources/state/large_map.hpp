// SPDX-License-Identifier: Apache-2.0
/// \file An ordered map for replicated state that may grow large. A snapshot saves it in slices
/// while commands go on changing it. Its saved form is that of a `std::map`, so a machine can
/// switch from one to the other.
#pragma once

#include "resources/state/frozen_map.hpp"
#include "resources/state/lookup_cache.hpp"

#include "raft/base/check.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <utility>

namespace atomix::resources {

/// Like `std::map`, but iterators only read: values are written through `change` or `operator[]`.
/// Do not keep the references that these return beyond one command. For one thread at a time.
template <class Key, class Value>
class large_map {
  using tree = std::map<Key, Value, std::less<>>;

 public:
  using key_type = Key;                            ///< ordered by its `operator<`
  using mapped_type = Value;                       ///< must be default-constructible
  using value_type = typename tree::value_type;    ///< a pair of key and value
  using iterator = typename tree::const_iterator;  ///< read-only: write through `change`
  using const_iterator = iterator;                 ///< the same type, as all iterators only read

  large_map() = default;
  /// Copies all entries. A snapshot in progress stays with `other`.
  large_map(const large_map& other) : entries_(other.entries_) {}
  /// Takes over the entries, and a snapshot in progress. Leaves `other` empty.
  large_map(large_map&& other) noexcept { take(other); }
  /// Replaces all entries. A snapshot in progress still saves the old ones.
  large_map& operator=(large_map other) noexcept {
    clear();
    take(other);
    return *this;
  }
  ~large_map() { clear(); }

  /// The entry with the smallest key; `end()` if there is none.
  [[nodiscard]] iterator begin() const { return entries_.begin(); }
  /// The position after the largest key.
  [[nodiscard]] iterator end() const { return entries_.end(); }
  /// The number of entries, in constant time.
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  /// Whether there are no entries.
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  /// The first entry whose key is not less than `key`, or `end()`.
  [[nodiscard]] iterator lower_bound(const Key& key) const {
    return cache_.lower_bound(entries_, key);
  }
  /// The first entry whose key is greater than `key`, or `end()`.
  [[nodiscard]] iterator upper_bound(const Key& key) const { return entries_.upper_bound(key); }
  /// The entry with this key, or `end()`.
  [[nodiscard]] iterator find(const Key& key) const {
    const auto found = lower_bound(key);
    return found == end() || key < found->first ? end() : found;
  }
  /// Whether an entry has this key. Inserts nothing.
  [[nodiscard]] bool contains(const Key& key) const { return find(key) != end(); }
  /// The value, for reading. Throws `std::out_of_range` if the key is absent.
  [[nodiscard]] const Value& at(const Key& key) const { return entries_.at(key); }

  /// The value at `place`, for writing.
  [[nodiscard]] Value& change(iterator place) {
    if (const auto frozen = frozen_.lock()) frozen->before_change(*place);
    return const_cast<Value&>(place->second);  // NOLINT(*-const-cast): the tree is not constant
  }
  /// The value, for writing. Inserts `Value{}` first if the key is absent.
  Value& operator[](const Key& key) {
    const auto found = lower_bound(key);
    return change(found == end() || key < found->first ? insert(found, {key, Value{}}) : found);
  }
  /// Inserts the entry unless its key exists. Fastest if it belongs just before `hint`.
  iterator insert(iterator hint, std::pair<Key, Value> entry) {
    const std::size_t before = size();
    const auto place = entries_.try_emplace(hint, std::move(entry.first), std::move(entry.second));
    if (size() == before) return place;
    cache_.inserted(entries_, place);
    if (const auto frozen = frozen_.lock()) frozen->after_insert(place->first);
    return place;
  }
  /// Removes an entry, and returns the next one. Requires: `place` is not `end()`.
  iterator erase(iterator place) {
    if (const auto frozen = frozen_.lock()) frozen->before_change(*place);
    cache_.forget(place->first);
    return entries_.erase(place);
  }
  /// Removes the entry with this key. Returns 1, or 0 if there was none.
  std::size_t erase(const Key& key) {
    const auto found = find(key);
    if (found == end()) return 0;
    erase(found);
    return 1;
  }
  /// Removes all entries. A snapshot in progress still saves them.
  void clear() noexcept {
    if (const auto frozen = std::exchange(frozen_, {}).lock()) frozen->adopt(entries_);
    entries_.clear();
    cache_ = {};
  }

  /// Returns a copy-on-write view of the entries, for a snapshot.
  /// Requires: the map is not empty, and the result of an earlier call is destroyed.
  [[nodiscard]] std::shared_ptr<frozen_entries> freeze(
      type_version version = newest_version) const {
    ATOMIX_CHECK(!empty() && frozen_.expired(), "a map is frozen for one snapshot at a time");
    auto frozen = std::make_shared<detail::frozen_map<tree>>(entries_, version);
    frozen_ = frozen;
    return frozen;
  }

 private:
  // Takes over the content of `other`. Requires: this map is empty and not frozen.
  void take(large_map& other) noexcept {
    entries_.swap(other.entries_);
    cache_ = std::exchange(other.cache_, {});  // iterators follow their entries
    frozen_.swap(other.frozen_);
    if (const auto frozen = frozen_.lock()) frozen->moved_to(entries_);
  }

  tree entries_;
  mutable detail::lookup_cache<tree> cache_;
  mutable std::weak_ptr<detail::frozen_map<tree>> frozen_;
};

}  // namespace atomix::resources
