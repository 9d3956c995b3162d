// SPDX-License-Identifier: Apache-2.0
/// \file A run with real processes as reports show it: calls, faults, and which processes were down
/// or paused. It knows nothing of what went on inside the servers.
#pragma once

#include "sim/world/engine/time.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/fault_words.hpp"
#include "sim/world/record/record.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace atomix::sim::real {

/// Used by one thread.
class torture_record {
 public:
  /// `are_clients_one_host`: a fault that concerns the first client concerns all of them.
  torture_record(std::size_t members, bool are_clients_one_host)
      : states_(members, {0, "serving"}), are_clients_one_host_(are_clients_one_host) {}

  void fault(sim::sim_time at, const sim::fault& f, const told_fault& told);
  /// Records that the member is "serving", "paused" or "down" from now on.
  void member(sim::sim_time at, std::size_t which, const std::string& state);

  /// Adds the faults and states to a record that already has its lanes.
  void fill(sim::run_record& out, sim::sim_time end);

 private:
  struct span_so_far {
    sim::sim_time since = 0;
    std::string name;
  };
  std::vector<span_so_far> states_;
  std::vector<sim::role_span> roles_;
  std::vector<sim::fault_band> faults_;
  bool are_clients_one_host_;
};

}  // namespace atomix::sim::real
