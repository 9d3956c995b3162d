// SPDX-License-Identifier: Apache-2.0
/// \file Who has written and read each version whose place in its key is open, and what follows
/// from an order of two writers.
#pragma once

#include "sim/checker/transactions/dependency.hpp"
#include "sim/checker/transactions/read_checks.hpp"

#include <compare>
#include <cstdint>
#include <span>
#include <vector>

namespace atomix::checker {

/// Of two transactions that write a common key, `first` ends before `second` begins. The order is
/// the same for all of their keys, or their writes alone would be a cycle.
struct writer_order {
  txn_number first = 0;
  txn_number second = 0;

  [[nodiscard]] writer_order reversed() const { return {second, first}; }
  friend auto operator<=>(const writer_order&, const writer_order&) = default;
};

class write_index {
 public:
  write_index(const transaction_history& h, const checked_reads& found);

  /// All versions that `has_open_place` takes.
  [[nodiscard]] std::span<const version_number> installed() const { return writes_.all(); }
  /// Sorted by key.
  [[nodiscard]] std::span<const version_number> writes_of(txn_number t) const { return writes_[t]; }
  [[nodiscard]] std::span<const external_read> reads_of(txn_number t) const { return reads_[t]; }
  [[nodiscard]] std::span<const external_read> readers_of(version_number v) const {
    return readers_[v];
  }
  /// Returns a number for each key. Keys that transactions join, also through other keys, have the
  /// same one. A group with fewer steps has a lower number.
  [[nodiscard]] std::vector<std::uint64_t> groups_of_keys() const;
  /// Returns the edges ww and rw that the order adds, for each common key.
  [[nodiscard]] std::vector<dependency> edges_of(writer_order order) const;

 private:
  const transaction_history& history_;
  grouped<version_number> writes_;  // by transaction
  grouped<external_read> reads_;    // by transaction
  grouped<external_read> readers_;  // by version
};

}  // namespace atomix::checker
