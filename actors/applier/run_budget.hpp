// SPDX-License-Identifier: Apache-2.0
/// \file Ends a run when its commands are expected to take a millisecond. Pure.
#pragma once

#include "actors/rules/call_costs.hpp"

#include <chrono>
#include <cstdint>
#include <utility>

namespace atomix::actors {

inline constexpr std::chrono::nanoseconds work_slice = std::chrono::milliseconds{1};

class run_budget {
 public:
  /// Counts a planned command, whether or not it reaches a machine.
  void add(call_kind kind, std::uint64_t now_ms) {
    const auto cost = costs_.of(kind, now_ms);
    planned_ += cost.value_or(work_slice / 2);
    may_be_slow_ = may_be_slow_ || !cost || *cost > 5 * work_slice;
    note_cost(run_, {kind, not_measured});
  }
  [[nodiscard]] bool is_used_up() const { return planned_ >= work_slice; }
  /// Whether the run has a kind of command that was slow recently, or whose cost is unknown.
  [[nodiscard]] bool may_be_slow() const { return may_be_slow_; }
  void measured(const measured_costs& of_batch) {
    for (const call_cost& cost : of_batch)
      note_cost(run_, cost);
  }
  /// Returns the cost of each kind in the run.
  measured_costs end_run(std::uint64_t now_ms) {
    for (call_cost& cost : run_) {
      if (cost.each == not_measured)
        cost.each = costs_.of(cost.kind, now_ms).value_or(std::chrono::nanoseconds{0}) / 2;
      costs_.record(cost, now_ms);
    }
    planned_ = {};
    may_be_slow_ = false;
    return std::exchange(run_, {});
  }

 private:
  static constexpr std::chrono::nanoseconds not_measured{-1};

  call_costs costs_;
  std::chrono::nanoseconds planned_{0};
  bool may_be_slow_ = false;
  measured_costs run_;
};

}  // namespace atomix::actors
