// SPDX-License-Identifier: Apache-2.0
/// \file Items that are sorted into numbered groups, in linear time.
#pragma once

#include <cstdint>
#include <functional>
#include <numeric>
#include <span>
#include <vector>

namespace atomix::checker {

template <class Item>
class grouped {
 public:
  grouped() = default;
  /// Items keep their order within a group. Requires: `group_of` gives numbers below `groups`.
  template <class Items, class GroupOf>
  grouped(const Items& items, std::size_t groups, GroupOf group_of)
      : starts_(groups + 2), items_(items.size()) {
    for (const Item& item : items)
      ++starts_[std::invoke(group_of, item) + 2];
    std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
    for (const Item& item : items)
      items_[starts_[std::invoke(group_of, item) + 1]++] = item;
  }

  [[nodiscard]] std::size_t groups() const { return starts_.size() - 2; }
  [[nodiscard]] const std::vector<Item>& all() const { return items_; }
  [[nodiscard]] std::span<const Item> operator[](std::size_t group) const {
    return std::span{items_}.subspan(starts_[group], starts_[group + 1] - starts_[group]);
  }

 private:
  std::vector<std::uint32_t> starts_{0, 0};  // by group, in `items_`
  std::vector<Item> items_;
};

}  // namespace atomix::checker
