// SPDX-License-Identifier: Apache-2.0
/// \file A list of bounded length, for the records of long runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <utility>

namespace atomix::sim {

/// Keeps only the newest items. Their numbers count from 0, and never change.
template <class T>
class newest {
 public:
  explicit newest(std::size_t most) : most_(most) {}

  std::uint64_t add(T item) {
    if (items_.size() == most_) {
      items_.pop_front();
      ++dropped_;
    }
    items_.push_back(std::move(item));
    return dropped_ + items_.size() - 1;
  }
  /// Returns the item, or null if it was dropped.
  [[nodiscard]] T* find(std::uint64_t number) {
    const bool known = number >= dropped_ && number - dropped_ < items_.size();
    return known ? &items_[static_cast<std::size_t>(number - dropped_)] : nullptr;
  }
  [[nodiscard]] std::uint64_t end() const { return dropped_ + items_.size(); }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }
  [[nodiscard]] std::deque<T>& items() { return items_; }

 private:
  std::size_t most_;
  std::uint64_t dropped_ = 0;
  std::deque<T> items_;
};

}  // namespace atomix::sim
