// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/ranked_list.hpp"

namespace atomix::checker {

ranked_list::ranked_list(std::span<const item> all)
    : nodes_(all.size() + 2), head_(static_cast<item>(all.size())), tail_(head_ + 1) {
  nodes_[tail_].rank = ~std::uint64_t{0};
  join(head_, tail_);
  insert_after(head_, all);
}

void ranked_list::move_after(item anchor, std::span<const item> moved) {
  remove(moved);
  insert_after(anchor, moved);
}

void ranked_list::move_before(item anchor, std::span<const item> moved) {
  remove(moved);
  insert_after(nodes_[anchor].previous, moved);
}

void ranked_list::join(item first, item second) {
  nodes_[first].next = second;
  nodes_[second].previous = first;
}

void ranked_list::remove(std::span<const item> items) {
  for (const item one : items)
    join(nodes_[one].previous, nodes_[one].next);
}

void ranked_list::insert_after(item anchor, std::span<const item> items) {
  item low = anchor;
  item high = nodes_[anchor].next;
  for (const item one : items) {
    join(anchor, one);
    anchor = one;
  }
  join(anchor, high);
  // Widens the range until it is sparse, so that later insertions find room.
  std::uint64_t gaps = items.size() + 1;
  for (; rank(high) - rank(low) < gaps * gaps; ++gaps) {
    if (high != tail_) {
      high = nodes_[high].next;
    } else {
      low = nodes_[low].previous;
    }
  }
  const std::uint64_t gap = (rank(high) - rank(low)) / gaps;
  for (item one = nodes_[low].next; one != high; one = nodes_[one].next)
    nodes_[one].rank = rank(nodes_[one].previous) + gap;
}

}  // namespace atomix::checker
