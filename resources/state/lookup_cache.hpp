// SPDX-License-Identifier: Apache-2.0
/// \file Remembers where keys are in a tree, by their hash: a look-up then reads two places in
/// memory instead of one for each level. It only saves time; no result depends on it.
/// Internal: installed only because other headers need it.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources::detail {

/// The general case, for keys that are not strings, caches nothing.
template <class Tree, class Key = typename Tree::key_type>
class lookup_cache {
 public:
  auto lower_bound(const Tree& tree, const Key& key) { return tree.lower_bound(key); }
  void inserted(const Tree& /*tree*/, typename Tree::const_iterator /*place*/) {}
  void forget(const Key& /*key*/) {}
};

template <class Tree>
class lookup_cache<Tree, std::string> {
 public:
  using iterator = typename Tree::const_iterator;

  iterator lower_bound(const Tree& tree, const std::string& key) {
    if (buckets_.empty()) return tree.lower_bound(key);
    if (tree.empty() || tree.rbegin()->first < key) return tree.end();  // fast path: appending
    const std::size_t hash = hash_of(key);
    for (const slot& known : bucket_of(hash))
      if (known.hash == hash && known.place->first == key) return known.place;
    const auto found = tree.lower_bound(key);
    if (found->first == key) remember({hash, found});
    return found;
  }
  /// Call this after the entry at `place` was added.
  void inserted(const Tree& tree, iterator place) {
    if (tree.size() < tree_size_min) return;
    // On average a bucket is at most half full.
    const std::size_t wanted = std::min(2 * tree.size() / bucket_slots, buckets_max);
    if (buckets_.size() < wanted) grow(std::bit_ceil(wanted));
    remember({hash_of(place->first), place});
  }
  /// Call this before the key is erased.
  void forget(const std::string& key) {
    if (buckets_.empty()) return;
    const std::size_t hash = hash_of(key);
    for (slot& known : bucket_of(hash))
      if (known.hash == hash) known = {};
  }

 private:
  static constexpr std::size_t tree_size_min = 32;
  static constexpr std::size_t bucket_slots = 4;
  static constexpr std::size_t buckets_max = 1U << 19U;  // 32 MiB: bounds the pause of `grow`
  struct slot {
    std::size_t hash = 0;  // 0: empty
    iterator place;
  };
  struct alignas(64) bucket {  // one cache line
    std::array<slot, bucket_slots> slots;
  };

  static std::size_t hash_of(const std::string& key) {
    return std::max<std::size_t>(std::hash<std::string>{}(key), 1);
  }
  auto& bucket_of(std::size_t hash) { return buckets_[hash & (buckets_.size() - 1)].slots; }
  // Caches a position. In a full bucket it replaces the last slot.
  void remember(const slot& added) {
    auto& slots = bucket_of(added.hash);
    const auto is_empty = [](const slot& known) {
      return known.hash == 0;
    };
    *std::find_if(slots.begin(), slots.end() - 1, is_empty) = added;
  }
  void grow(std::size_t count) {
    for (const bucket& old : std::exchange(buckets_, std::vector<bucket>(count))) {
      for (const slot& known : old.slots)
        if (known.hash != 0) remember(known);
    }
  }

  std::vector<bucket> buckets_;
};

}  // namespace atomix::resources::detail
