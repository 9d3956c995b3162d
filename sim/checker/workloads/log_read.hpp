// SPDX-License-Identifier: Apache-2.0
/// \file The result of a read of a log: some of its records, or the news that they were compacted.
#pragma once

#include "actors/history/value.hpp"

#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::checker {

/// Returns nothing unless `v` is a position in a log. Each position has a next one.
[[nodiscard]] inline std::optional<std::int64_t> position_in(const value& v) {
  const auto* const number = v.as<std::int64_t>();
  if (number == nullptr || *number < 0 || *number == std::numeric_limits<std::int64_t>::max())
    return std::nullopt;
  return *number;
}

struct log_read {
  std::vector<std::pair<std::int64_t, value>> records = {};  ///< each after its position
  std::optional<std::int64_t> compacted_before = {};         ///< if set, there are no records

  /// Takes `[[position record] ...]` or `{:compacted position}`, and returns nothing otherwise.
  [[nodiscard]] static std::optional<log_read> of(const value& result) {
    log_read read;
    if (const value* const first = result.find(value::word("compacted"))) {
      read.compacted_before = position_in(*first);
      return read.compacted_before ? std::optional{read} : std::nullopt;
    }
    if (result.items() == nullptr) return std::nullopt;
    for (const value& item : *result.items()) {
      const std::vector<value>* const pair = item.items();
      const auto position =
          pair != nullptr && pair->size() == 2 ? position_in(pair->front()) : std::nullopt;
      if (!position) return std::nullopt;
      read.records.emplace_back(*position, pair->back());
    }
    return read;
  }

  /// Whether the log had nothing at or after the position of the read.
  [[nodiscard]] bool finds_end() const { return records.empty() && !compacted_before; }
  /// The reader goes on after this position. Requires: not `finds_end`.
  [[nodiscard]] std::int64_t last_position() const {
    return compacted_before ? *compacted_before - 1 : records.back().first;
  }
};

}  // namespace atomix::checker
