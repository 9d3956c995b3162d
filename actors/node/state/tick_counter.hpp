// SPDX-License-Identifier: Apache-2.0
/// \file Turns the time that has passed into the core's ticks.
#pragma once

#include "raft/base/check.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace atomix::actors {

/// Invariant: no time is counted twice.
class tick_counter {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  tick_counter() = default;
  tick_counter(time_point start, std::chrono::milliseconds tick) : counted_(start), tick_(tick) {
    ATOMIX_CHECK(tick.count() > 0, "a tick takes time");
  }

  [[nodiscard]] bool is_due(time_point now) const { return now >= after(1); }
  /// Returns the ticks until `now`, but at most `most`: time beyond those is dropped.
  /// Requires: `is_due(now)`.
  [[nodiscard]] std::uint64_t take(time_point now, std::uint64_t most) {
    ATOMIX_CHECK(is_due(now) && most != 0, "at least one tick is counted");
    const auto over = static_cast<std::uint64_t>((now - counted_) / tick_);
    const std::uint64_t count = std::min(over, most);
    counted_ = count < over ? now : after(count);
    return count;
  }
  /// The time at which `ticks` further ticks will have passed.
  [[nodiscard]] time_point after(std::uint64_t ticks) const {
    return counted_ + static_cast<std::int64_t>(ticks) * tick_;
  }
  [[nodiscard]] std::chrono::milliseconds tick() const { return tick_; }

 private:
  time_point counted_;
  std::chrono::milliseconds tick_{1};
};

}  // namespace atomix::actors
