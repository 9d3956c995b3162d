// SPDX-License-Identifier: Apache-2.0
/// \file The faults of the name server that guests ask.
#pragma once

#include "sim/world/plans/run_hosts.hpp"

#include <cstdint>
#include <deque>

namespace atomix::sim {

/// The guests of a run share one, through `guest_stage::shared`.
class name_outages {
 public:
  struct outage {
    std::uint64_t hosts = 0;    ///< bits: whose queries fail; 0 once it is over
    bool is_silent = false;     ///< otherwise the answer is SERVFAIL
    std::uint64_t queries = 0;  ///< that have met it
  };

  /// The result lives as long as this object.
  [[nodiscard]] outage& begin(std::uint64_t hosts, bool is_silent) {
    return all_.emplace_back(outage{hosts, is_silent});
  }
  /// Counts a query of `host` for the oldest outage that hits it, and returns that; null if none.
  [[nodiscard]] const outage* meet(host_id host) {
    for (outage& each : all_) {
      if ((each.hosts & bit_of(host)) == 0) continue;
      ++each.queries;
      return &each;
    }
    return nullptr;
  }

 private:
  std::deque<outage> all_;
};

}  // namespace atomix::sim
