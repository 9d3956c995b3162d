// SPDX-License-Identifier: Apache-2.0
/// \file Counts faults, and how many of them mattered: a fault that changes nothing tests nothing.
#pragma once

#include "sim/world/plans/fault_plan.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace atomix::sim {

using condition = std::function<bool()>;
using fault_counts = std::map<fault_kind, std::uint64_t>;

class fault_effects {
 public:
  void count_fired(fault_kind kind) {
    ++fired_[kind];
    ++effective_[kind];
  }
  /// Requires: this fault was counted as fired.
  void count_mattered(fault_kind kind);
  /// Counts a fault whose effect shows later. It counts as mattered, once, if the condition holds
  /// at a `poll` or at its `close`. Returns the argument for `close`.
  std::size_t open(fault_kind kind, condition mattered);
  void poll();
  void close(std::size_t effect);
  void close_all();

  [[nodiscard]] const fault_counts& fired() const { return fired_; }
  [[nodiscard]] const fault_counts& mattered() const { return mattered_; }
  /// The counts of fired faults, without those that were opened and never mattered. A crash always
  /// counts, even if it loses no write.
  [[nodiscard]] const fault_counts& effective() const { return effective_; }

 private:
  fault_counts fired_;
  fault_counts mattered_;
  fault_counts effective_;
  std::vector<std::pair<fault_kind, condition>> effects_;  // empty condition: closed
};

/// Whether `counter`, which must outlive the condition, has changed since this call.
[[nodiscard]] inline condition has_changed(const std::uint64_t& counter) {
  return [&counter, before = counter] {
    return counter != before;
  };
}

}  // namespace atomix::sim
