// SPDX-License-Identifier: Apache-2.0
/// \file Lists that may be larger than one answer of the cluster.
#pragma once

#include <absl/status/statusor.h>

#include <cstddef>
#include <iterator>
#include <vector>

#include "tools/cli/output.hpp"

namespace atomix::tools {

/// Returns a whole list. It is a consistent view if it fits into one answer; otherwise it is read
/// in parts, and a remark says so. `read(behind, count)` returns `count` items (0: all) after
/// `*behind` (null: from the start).
template <class Item, class Read>
[[nodiscard]] absl::StatusOr<std::vector<Item>> read_in_parts(const Read& read) {
  absl::StatusOr<std::vector<Item>> part = read(nullptr, 0);
  if (!absl::IsResourceExhausted(part.status())) return part;
  say("More than fits into one answer: read in parts, each of its own moment.");
  std::vector<Item> all;
  std::size_t count = 1024;
  for (;;) {
    part = read(all.empty() ? nullptr : &all.back(), count);
    if (absl::IsResourceExhausted(part.status()) && count > 1) {
      count /= 2;
      continue;
    }
    if (!part.ok()) return part;
    if (part->empty()) return all;
    all.insert(
        all.end(), std::make_move_iterator(part->begin()), std::make_move_iterator(part->end()));
  }
}

}  // namespace atomix::tools
