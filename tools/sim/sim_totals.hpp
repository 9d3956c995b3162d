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

namespace atomix::tools {

struct campaign_totals {
  std::uint64_t runs = 0;
  std::uint64_t found = 0;         ///< runs with violations
  std::uint64_t inconclusive = 0;  ///< runs that covered too little for a verdict
  std::vector<std::uint64_t> failed_seeds;
  std::vector<std::uint64_t> inconclusive_seeds;  ///< only the first few
  std::uint64_t simulated_ms = 0;
  std::uint64_t wall_ms = 0;  ///< wall time used by earlier processes
  std::uint64_t elections = 0;
  std::uint64_t restarts = 0;
  std::uint64_t lost = 0;  ///< number of lost replicas
  std::uint64_t faults = 0;
  sim::workload_counts clients;
  std::map<std::string, std::uint64_t> fired, mattered, points, runs_by_focus;
  std::map<std::string, std::uint64_t> probed_runs, probed;  ///< by probe: runs, and times
  std::vector<std::string> warnings;                         ///< the first few
  std::vector<double> speeds;  ///< simulated seconds per real second; only runs of this process

  void add(const sim::run_report& run, double seconds);
  void add_failure(std::uint64_t seed);
  /// Returns a line with the first seeds that failed, also before an interruption; empty if none
  /// did.
  [[nodiscard]] std::string failures_text() const;
  /// Returns a line with the number and the first seeds of the inconclusive runs; empty if there
  /// are none.
  [[nodiscard]] std::string inconclusive_text() const;
  /// Whether so many runs are inconclusive that chance does not explain it. The default campaign
  /// has less than one in a hundred.
  [[nodiscard]] bool has_too_many_inconclusive() const { return inconclusive > 5 + runs * 3 / 100; }
  [[nodiscard]] std::vector<std::size_t> missing_probes() const;
  [[nodiscard]] std::string table_of_probes() const;
  /// Returns the totals as one line of JSON.
  [[nodiscard]] std::string to_json() const;
  /// Reads a line that `to_json` wrote. Returns false, and changes nothing, if it is malformed.
  [[nodiscard]] bool read_json(std::string_view line);
  /// Returns the totals as text. `seconds` is the wall time of this process.
  [[nodiscard]] std::string text(double seconds) const;
};

}  // namespace atomix::tools
