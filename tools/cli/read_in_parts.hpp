// SPDX-License-Identifier: Apache-2.0
/// \file Lists that may be larger than one answer of the cluster.
#pragma once

#include "command_line/output.hpp"

#include <absl/status/statusor.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <vector>

namespace atomix::tools {

/// Returns a whole list. It is a consistent view if it fits into one answer; otherwise it is read
/// in parts, and a remark says so. `read(behind, count)` returns `count` items (0: all) after
/// `*behind` (null: from the start). `bytes_of(item)` returns the size of an item.
template <class Item, class Read, class BytesOf>
[[nodiscard]] absl::StatusOr<std::vector<Item>> read_in_parts(
    const Read& read, const BytesOf& bytes_of) {
  // A member does nothing else while it encodes a part, so a large one can cause an election.
  constexpr std::size_t wanted_bytes = 4U << 20U;
  constexpr std::size_t count_max = 1024;
  absl::StatusOr<std::vector<Item>> part = read(nullptr, 0);
  if (!absl::IsResourceExhausted(part.status())) return part;
  say("More than fits into one answer: read in parts, each of its own moment.");
  std::vector<Item> all;
  std::size_t count = 1;
  for (;;) {
    part = read(all.empty() ? nullptr : &all.back(), count);
    if (absl::IsResourceExhausted(part.status()) && count > 1) {
      count /= 2;
      continue;
    }
    if (!part.ok()) return part;
    if (part->empty()) return all;
    std::size_t bytes = 1;
    for (const Item& each : *part)
      bytes += bytes_of(each);
    count = std::clamp<std::size_t>(
        part->size() * wanted_bytes / bytes, 1, std::min(2 * count, count_max));
    all.insert(
        all.end(), std::make_move_iterator(part->begin()), std::make_move_iterator(part->end()));
  }
}

}  // namespace atomix::tools
