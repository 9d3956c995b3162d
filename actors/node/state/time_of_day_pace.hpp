// SPDX-License-Identifier: Apache-2.0
/// \file When a leader may write the time of day to the log.
#pragma once

#include "raft/base/check.hpp"
#include "raft/core/entry.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

namespace atomix::actors {

/// Allows one such entry in flight, and at most one per tick, however often tasks repeat.
class time_of_day_pace {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Sets the earliest time that the applied state awaits. Returns whether it has changed.
  [[nodiscard]] bool await(std::optional<std::uint64_t> ms) {
    return std::exchange(awaited_, ms) != ms;
  }
  [[nodiscard]] const std::optional<std::uint64_t>& awaited() const { return awaited_; }

  [[nodiscard]] bool may_write(term_t term, index_t applied, time_point now) const {
    return (written_.term != term || applied >= written_.index) && now >= next_;
  }
  void on_written(raft::entry_id entry, time_point next) {
    ATOMIX_CHECK(awaited_.has_value(), "only a time that is awaited is written");
    written_ = entry;
    next_ = next;
  }

 private:
  std::optional<std::uint64_t> awaited_;
  raft::entry_id written_;  // the last such entry that this node wrote
  time_point next_;
};

}  // namespace atomix::actors
