// SPDX-License-Identifier: Apache-2.0
/// \file Long lists read from a text, without the copies that a growing vector makes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

namespace atomix::checker {

/// Call this before adding to `items`. It extrapolates their final number from `read` of the
/// `whole` characters, and reserves that many. Memory that is reserved and never written costs
/// nothing.
template <class T>
void reserve_ahead(std::vector<T>& items, std::size_t read, std::size_t whole) {
  constexpr std::size_t few = 1024;
  if (items.size() < items.capacity() || items.size() < few) return;
  const double rate = static_cast<double>(items.size() + 1) / static_cast<double>(read + 1);
  const auto expected = static_cast<std::size_t>(rate * static_cast<double>(whole));
  const std::size_t least = std::max(expected, items.size());
  // Without the size of the whole text, the estimate is too low.
  items.reserve(least + least / (whole - std::min(whole, read) > read / 8 ? 8 : 2));
}

/// Frees the unused capacity. Call it once no more items are added.
template <class T>
void release_unused(std::vector<T>& items) {
  if (items.size() < items.capacity() / 2) items.shrink_to_fit();
}

}  // namespace atomix::checker
