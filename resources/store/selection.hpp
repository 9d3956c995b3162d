// SPDX-License-Identifier: Apache-2.0
/// \file Makes the result of a `Range` from its entries: filters them, sorts them, and cuts them at
/// the limit. The machine does so in transactions, and a client with the slices of a `Scan`.
#pragma once

#include "resources/store/store.pb.h"

#include <cstdint>
#include <optional>

namespace atomix::resources::store {

class selection {
 public:
  /// `request` outlives it.
  explicit selection(const proto::Range& request) : request_(request) {}

  /// How many more entries are needed, in key order; nothing if all are.
  [[nodiscard]] std::optional<std::uint64_t> wanted() const;
  [[nodiscard]] bool needs_values() const;
  /// Whether the result is simply the first entries of the range, neither filtered nor sorted.
  [[nodiscard]] bool is_plain() const;
  /// Requires: keys ascend.
  void add(proto::Entry&& entry);
  /// `count` is the number of all entries of the range.
  [[nodiscard]] proto::RangeResult finish(std::int64_t count, std::int64_t revision);

 private:
  [[nodiscard]] bool is_in_key_order() const;
  void sort_and_cut();

  const proto::Range& request_;
  proto::RangeResult result_;
};

}  // namespace atomix::resources::store
