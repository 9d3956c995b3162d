// SPDX-License-Identifier: Apache-2.0
/// \file Lets most runs of a cluster do without crashes, if its restarts cost much more than all
/// else, as those of a JVM do.
#pragma once

#include "sim/testing/campaign/runner.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <set>

namespace atomix::testing {

class restart_costs {
 public:
  explicit restart_costs(const runner& runs);

  /// Counts a run. `cost` leaves out the first start.
  void add(bool avoids_restarts, std::uint64_t cost);
  /// Whether the next run should have only the `cheap_kinds`.
  [[nodiscard]] bool should_avoid(prng& rng) const;
  [[nodiscard]] const std::set<sim::fault_kind>& cheap_kinds() const { return cheap_kinds_; }

 private:
  struct sums {
    std::uint64_t runs = 0;
    std::uint64_t cost = 0;
  };

  std::set<sim::fault_kind> cheap_kinds_;  // empty if no run may avoid restarts
  sums with_restarts_;
  sums without_;
};

}  // namespace atomix::testing
