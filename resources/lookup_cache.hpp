// SPDX-License-Identifier: Apache-2.0
/// \file Remembers where keys are in a tree, by their hash: a look-up then reads two places in
/// memory instead of one for each level. It only saves time; no result depends on it.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace atomix::resources::detail {

/// For keys that are not strings it does nothing.
template <class Tree, class Key = typename Tree::key_type>
class lookup_cache {
 public:
  auto lower_bound(const Tree& tree, const Key& key) { return tree.lower_bound(key); }
  void forget(const Key& /*key*/) {}
};

template <class Tree>
class lookup_cache<Tree, std::string> {
 public:
  using iterator = typename Tree::const_iterator;

  iterator lower_bound(const Tree& tree, const std::string& key) {
    if (tree.size() < tree_size_min) return tree.lower_bound(key);
    // Growing starts from empty: rehashing would stall commands.
    const std::size_t wanted = std::min(2 * tree.size(), slots_max);
    if (slots_.size() < wanted) slots_.assign(std::bit_ceil(wanted), {});
    const std::size_t hash = hash_of(key);
    slot& known = slot_of(hash);
    if (known.hash == hash && known.place->first == key) return known.place;
    const auto found = tree.lower_bound(key);
    if (found != tree.end() && found->first == key) known = {hash, found};
    return found;
  }
  /// Before the key is erased.
  void forget(const std::string& key) {
    if (!slots_.empty()) slot_of(hash_of(key)) = {};
  }

 private:
  static constexpr std::size_t tree_size_min = 32;
  static constexpr std::size_t slots_max = 1U << 20U;  // 16 MiB
  struct slot {
    std::size_t hash = 0;  // 0: empty
    iterator place;
  };

  static std::size_t hash_of(const std::string& key) {
    return std::max<std::size_t>(std::hash<std::string>{}(key), 1);
  }
  slot& slot_of(std::size_t hash) { return slots_[hash & (slots_.size() - 1)]; }

  std::vector<slot> slots_;
};

}  // namespace atomix::resources::detail
