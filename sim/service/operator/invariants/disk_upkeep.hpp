// SPDX-License-Identifier: Apache-2.0
/// \file Checks what keeps damage from going unnoticed: a replica seals its idle log, and its
/// scrubber finds whatever a fault has done to its files.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace atomix::sim {

class disk_upkeep {
 public:
  explicit disk_upkeep(operator_context& context);
  disk_upkeep(const disk_upkeep&) = delete;
  disk_upkeep& operator=(const disk_upkeep&) = delete;
  ~disk_upkeep() = default;

 private:
  struct replica_watch {
    process_id process;
    // For seals:
    std::uint64_t hindrances = 0;  // a number that grows with each pause and each failed write
    sim_time hindered_at = 0;
    sim_time checked_idle_since = 0;
    // For the scrubber:
    std::uint64_t events = 0;  // a number that grows with each alteration and each find
    std::optional<std::uint64_t> last_pass;
    unsigned passes = 0;  // since the last such event
  };

  void poll();
  void check_seal(std::size_t replica, replica_watch& watch);
  void check_scrubber(std::size_t replica, replica_watch& watch);

  operator_context& context_;
  std::vector<replica_watch> watches_;
};

}  // namespace atomix::sim
