// SPDX-License-Identifier: Apache-2.0
/// \file A sequence whose items can be moved, and compared in constant time.
/// Source: Dietz and Sleator, Two algorithms for maintaining order in a list, 1987.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace atomix::checker {

class ranked_list {
 public:
  using item = std::uint32_t;

  /// Requires: `all` has each number below its size once.
  explicit ranked_list(std::span<const item> all);

  /// Ranks grow along the list. A move may change any rank.
  [[nodiscard]] std::uint64_t rank(item one) const { return nodes_[one].rank; }
  // These two keep the order of `moved`. Requires: `anchor` is not in it.
  void move_after(item anchor, std::span<const item> moved);
  void move_before(item anchor, std::span<const item> moved);

 private:
  struct node {
    std::uint64_t rank = 0;
    item previous = 0;
    item next = 0;
  };

  void join(item first, item second);
  void remove(std::span<const item> items);
  void insert_after(item anchor, std::span<const item> items);

  std::vector<node> nodes_;  // by item, and then the two ends
  item head_;
  item tail_;
};

}  // namespace atomix::checker
