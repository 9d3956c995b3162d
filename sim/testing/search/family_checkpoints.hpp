// SPDX-License-Identifier: Apache-2.0
/// \file The checkpoints of the families that still have runs to come.
#pragma once

#include "sim/testing/checkpoints/checkpoint.hpp"
#include "sim/testing/search/planner.hpp"

#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <string>

namespace atomix::testing {

class family_checkpoints {
 public:
  /// Starts one for the family of this run, unless it has one, or none would save time.
  void prepare(const planned_run& run, runner& runs, std::chrono::milliseconds hang_limit);
  /// Returns null if the run must begin at its start.
  [[nodiscard]] const checkpoint* find(const planned_run& run) const;
  /// Ends those of the other families.
  void keep_only(const std::function<bool(const run_family&)>& is_needed);

  /// Why the guests cannot be forked; empty unless several checkpoints have found that.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }
  /// See `checkpoint::cpu_time`.
  [[nodiscard]] std::chrono::milliseconds cpu_time() const;

 private:
  struct entry {
    std::shared_ptr<const run_family> family;
    std::unique_ptr<checkpoint> point;
  };

  std::list<entry> all_;
  std::uint64_t refusals_in_a_row_ = 0;
  std::string refusal_;
};

}  // namespace atomix::testing
