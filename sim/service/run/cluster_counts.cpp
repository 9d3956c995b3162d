// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/cluster_counts.hpp"

#include <any>
#include <string>

namespace atomix::sim {

const cluster_counts& counts_of(const run_report& report) {
  return std::any_cast<const cluster_counts&>(report.details);
}

count_tables tables_of(const cluster_counts& counts, run_focus focus, bool with_calls) {
  count_tables all;
  const workload_counts& clients = counts.clients;
  all[totals_table] = {
      {"elections", counts.elections},
      {"restarts", counts.restarts},
      {"lost", counts.lost},
      {"transactions", clients.transactions},
      {"port_transactions", clients.port_transactions}};
  if (with_calls) {
    all[totals_table].insert(
        {{"calls", clients.calls()},
         {"acknowledged", clients.acknowledged},
         {"failed", clients.failed},
         {"unknown", clients.unknown}});
  }
  all[points_table] = counts.points;
  all[focus_table][std::string{to_string(focus)}] = 1;
  for (std::size_t i = 0; i < probes; ++i) {
    if (counts.probed.at(i) == 0) continue;
    all[probed_table][probe_name(i)] = counts.probed.at(i);
    all[probed_runs_table][probe_name(i)] = 1;
  }
  for (std::size_t i = 0; i < conditional_checks; ++i) {
    const auto [checked, exempt] = counts.checks.at(i);
    if (exempt != 0) all[exempt_table][check_name(i)] = exempt;
    if (checked == 0) continue;
    all[checked_table][check_name(i)] = checked;
    all[checked_runs_table][check_name(i)] = 1;
  }
  return all;
}

}  // namespace atomix::sim
