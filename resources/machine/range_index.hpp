// SPDX-License-Identifier: Apache-2.0
/// \file Finds the ranges that contain a key.
#pragma once

#include "resources/machine/key_range.hpp"

#include <absl/functional/function_ref.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace atomix::resources {

/// Ranges are grouped by the prefix that all their keys share. A search costs one lookup for each
/// length of such prefixes, and one comparison for each range whose prefix matches.
class range_index {
 public:
  void add(std::uint64_t id, const key_range& range);
  /// Does nothing unless this id and range were added.
  void remove(std::uint64_t id, const key_range& range);
  /// Calls `found` for each range that contains `key`. Requires: `found` does not change the index.
  void find(std::string_view key, absl::FunctionRef<void(std::uint64_t id)> found) const;
  [[nodiscard]] bool empty() const { return by_length_.empty(); }

 private:
  using by_prefix = std::map<std::string, std::map<std::uint64_t, key_range>, std::less<>>;
  std::map<std::size_t, by_prefix> by_length_;  // no container in it is empty
};

}  // namespace atomix::resources
