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
  using key_type = Key;
  using mapped_type = Value;
  using value_type = typename tree::value_type;
  using iterator = typename tree::const_iterator;
  using const_iterator = iterator;

  large_map() = default;
  large_map(const large_map& other) : entries_(other.entries_) {}
  large_map(large_map&& other) noexcept { take(other); }
  large_map& operator=(large_map other) noexcept {
    clear();
    take(other);
    return *this;
  }
  ~large_map() { clear(); }

  [[nodiscard]] iterator begin() const { return entries_.begin(); }
  [[nodiscard]] iterator end() const { return entries_.end(); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] iterator lower_bound(const Key& key) const {
    return cache_.lower_bound(entries_, key);
  }
  [[nodiscard]] iterator upper_bound(const Key& key) const { return entries_.upper_bound(key); }
  [[nodiscard]] iterator find(const Key& key) const {
    const auto found = lower_bound(key);
    return found == end() || key < found->first ? end() : found;
  }
  [[nodiscard]] bool contains(const Key& key) const { return find(key) != end(); }
  [[nodiscard]] const Value& at(const Key& key) const { return entries_.at(key); }

  /// The value at `place`, for writing.
  [[nodiscard]] Value& change(iterator place) {
    if (const auto frozen = frozen_.lock()) frozen->before_change(*place);
    return const_cast<Value&>(place->second);  // NOLINT(*-const-cast): the tree is not constant
  }
  Value& operator[](const Key& key) {
    const auto found = lower_bound(key);
    return change(found == end() || key < found->first ? insert(found, {key, Value{}}) : found);
  }
  /// Changes nothing if the key is there. Fastest if it belongs just before `hint`.
  iterator insert(iterator hint, std::pair<Key, Value> entry) {
    const std::size_t before = size();
    const auto place = entries_.try_emplace(hint, std::move(entry.first), std::move(entry.second));
    if (size() == before) return place;
    cache_.inserted(entries_, place);
    if (const auto frozen = frozen_.lock()) frozen->after_insert(place->first);
    return place;
  }
  iterator erase(iterator place) {
    if (const auto frozen = frozen_.lock()) frozen->before_change(*place);
    cache_.forget(place->first);
    return entries_.erase(place);
  }
  std::size_t erase(const Key& key) {
    const auto found = find(key);
    if (found == end()) return 0;
    erase(found);
    return 1;
  }
  void clear() noexcept {
    if (const auto frozen = std::exchange(frozen_, {}).lock()) frozen->adopt(entries_);
    entries_.clear();
    cache_ = {};
  }

  /// For snapshots. Requires: it is not empty, and the result of an earlier call is gone.
  [[nodiscard]] std::shared_ptr<frozen_entries> freeze(
      type_version version = newest_version) const {
    ATOMIX_CHECK(!empty() && frozen_.expired(), "a map is frozen for one snapshot at a time");
    auto frozen = std::make_shared<detail::frozen_map<tree>>(entries_, version);
    frozen_ = frozen;
    return frozen;
  }

 private:
  // Requires: this one is empty and not frozen.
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
