// SPDX-License-Identifier: Apache-2.0
/// \file Lists that may be larger than one answer of the cluster.
#pragma once

#include <absl/status/statusor.h>

#include <cstddef>
#include <iterator>
#include <vector>

#include "tools/cli/output.hpp"

namespace atomix::tools {

/// A whole list: of one moment if it fits into one answer, else in parts, which it says.
/// `read(behind, count)` waits for `count` items behind `*behind` (null: from the start); 0: all.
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
