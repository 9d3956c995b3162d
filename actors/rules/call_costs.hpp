// SPDX-License-Identifier: Apache-2.0
/// \file How long commands take to apply, by type and operation, as last measured. The applier ends
/// its runs by this, and the gateway paces sessions. No result depends on it.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace atomix::actors {

/// A hash of a type, and the position of an operation in its list.
using call_kind = std::uint64_t;
[[nodiscard]] call_kind kind_of_call(std::string_view type, std::string_view operation);

struct call_cost {
  call_kind kind = 0;
  std::chrono::nanoseconds each{0};
};
/// A list with at most one cost for each kind.
using measured_costs = std::vector<call_cost>;
/// Adds `cost` to `all`. If its kind is already there, keeps the higher cost.
void note_cost(measured_costs& all, call_cost cost);

class call_costs {
 public:
  /// Returns the cost of a kind. Old measurements are ignored, because resources grow.
  [[nodiscard]] std::optional<std::chrono::nanoseconds> of(
      call_kind kind, std::uint64_t now_ms) const;
  void record(call_cost cost, std::uint64_t now_ms);

 private:
  struct measurement {
    std::chrono::nanoseconds each{0};
    std::uint64_t at_ms = 0;
  };
  std::map<call_kind, measurement> by_kind_;
};

}  // namespace atomix::actors
