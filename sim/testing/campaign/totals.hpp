// SPDX-License-Identifier: Apache-2.0
/// \file What one run or many add up to, in tests and in `atomix sim`.
#pragma once

#include "sim/run/run.hpp"
#include "sim/run/verdict.hpp"
#include "sim/testing/result.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace atomix::testing {

using named_counts = std::map<std::string, std::uint64_t>;

/// Tests get only the `tally`. The lists keep their first 20 items.
struct totals : tally, sim::run_counts {
  std::vector<std::uint64_t> failed_seeds;
  std::vector<std::uint64_t> inconclusive_seeds;
  std::string doubt;               ///< why the first inconclusive run is so
  std::uint64_t aimed_faults = 0;  ///< those at places of guests
  std::uint64_t fired_aimed_faults = 0;
  std::vector<std::string> idle_steps;  ///< the first of each run, with its seed
  std::uint64_t wall_ms = 0;            ///< the time that earlier processes have used
  std::uint64_t lost = 0;               ///< replicas
  std::uint64_t transactions = 0;       ///< see `sim::workload_counts`
  std::uint64_t port_transactions = 0;
  named_counts fired, mattered, points, runs_by_focus;
  named_counts probed_runs, probed;            ///< by probe: runs, and times
  named_counts checked_runs, checked, exempt;  ///< by conditional check: runs, and cases

  void add(const totals& more);
};

/// `counted` has the calls of the run, and what else its system under test has counted.
[[nodiscard]] totals totals_of(const sim::run_report& run, tally counted);

/// For child processes, and for the file of `atomix sim --progress`.
void to_json(nlohmann::json& j, const totals& all);
void from_json(const nlohmann::json& j, totals& all);

}  // namespace atomix::testing
