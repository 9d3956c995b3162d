// SPDX-License-Identifier: Apache-2.0
/// \file Which of a user's programs run on which host.
#pragma once

#include "sim/service/run/cluster_system.hpp"

#include <vector>

namespace atomix::sim::real {

struct placed_program {
  host_id host = 0;
  process_program program;
  std::size_t position = 0;  ///< among the programs of its host
};

[[nodiscard]] inline bool runs_on(
    const process_program& program, host_id host, const host_counts& hosts) {
  if (host >= hosts.first_node())
    return program.is_role && program.name == hosts.nodes[host - hosts.first_node()].role;
  return !program.is_role && program.embeds_replica == (host < hosts.replicas);
}

/// Returns the programs of all hosts, in the order of the simulator's `context::hosts`.
[[nodiscard]] inline std::vector<placed_program> place_programs(
    const system_under_test& system, const host_counts& hosts) {
  std::vector<placed_program> all;
  std::vector<std::size_t> counts(hosts.all());
  for (const process_program& program : system.processes()) {
    for (host_id host = 0; host < hosts.all(); ++host)
      if (runs_on(program, host, hosts)) all.push_back({host, program, counts[host]++});
  }
  return all;
}

}  // namespace atomix::sim::real
