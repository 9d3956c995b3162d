// SPDX-License-Identifier: Apache-2.0
/// \file What the runs of a campaign add up to: printed in the end, and kept in between, so that a
/// campaign that was interrupted can continue.
#pragma once

#include "sim/run/run.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tools/sim/sim_probes.hpp"

namespace atomix::tools {

struct campaign_totals {
  std::uint64_t runs = 0;
  std::uint64_t found = 0;         ///< runs with violations
  std::uint64_t inconclusive = 0;  ///< runs that show too little
  std::vector<std::uint64_t> failed_seeds;
  std::vector<std::uint64_t> inconclusive_seeds;  ///< the first ones
  std::uint64_t simulated_ms = 0;
  std::uint64_t wall_ms = 0;  ///< before this process
  std::uint64_t elections = 0;
  std::uint64_t restarts = 0;
  std::uint64_t lost = 0;  ///< replicas
  std::uint64_t faults = 0;
  sim::workload_counts clients;
  std::map<sim::fault_kind, std::uint64_t> fired, mattered;
  std::map<std::string, std::uint64_t> points;
  std::map<std::string, std::uint64_t> runs_by_focus;
  probe_tally probes;
  std::vector<double> speeds;  ///< simulated seconds in one second; of this process only

  void add(const sim::run_report& run, double seconds);
  void add_failure(std::uint64_t seed);
  /// A line with the first seeds that failed, also before an interruption; empty if none did.
  [[nodiscard]] std::string failures_text() const;
  /// A line with the number and the first seeds of the inconclusive runs; empty if there are none.
  [[nodiscard]] std::string inconclusive_text() const;
  /// Whether so many runs are inconclusive that chance does not explain it. The default campaign
  /// has less than one in a hundred.
  [[nodiscard]] bool has_too_many_inconclusive() const { return inconclusive > 5 + runs * 3 / 100; }
  /// One line.
  [[nodiscard]] std::string to_json() const;
  /// False, and nothing has changed, if that is no such line.
  [[nodiscard]] bool read_json(std::string_view line);
  /// `seconds`: of this process.
  [[nodiscard]] std::string text(double seconds) const;
};

}  // namespace atomix::tools
