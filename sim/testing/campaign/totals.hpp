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

using sim::named_counts;

/// The doubt of a run that `run_options::until_event` has ended.
inline constexpr const char* cut_short_by_until = "--until ended the run before it was checked";

/// Tests get only the `tally`. The lists keep their first 20 items.
struct totals : tally, sim::run_counts {
  std::vector<std::uint64_t> failed_seeds;
  std::vector<std::uint64_t> inconclusive_seeds;
  std::vector<std::uint64_t> excused_seeds;  ///< runs in which a fault excused the exit of a guest
  std::string doubt;                         ///< why the first inconclusive run is so
  std::uint64_t aimed_faults = 0;            ///< those at places of guests
  std::uint64_t fired_aimed_faults = 0;
  std::vector<std::string> idle_steps;  ///< the first of each run, with its seed
  std::uint64_t wall_ms = 0;            ///< the time that earlier processes have used
  named_counts fired, mattered;
  sim::count_tables tables;  ///< see `sim::run_report`

  void add(const totals& more);
  /// Returns a count in one of the `tables`; 0 if there is none.
  [[nodiscard]] std::uint64_t count_in(const std::string& table, const std::string& name) const;
};

/// `counted` has the calls of the run, and what else its system under test has counted.
[[nodiscard]] totals totals_of(const sim::run_report& run, tally counted);

/// For child processes, and for the file of `atomix sim --progress`.
void to_json(nlohmann::json& j, const totals& all);
void from_json(const nlohmann::json& j, totals& all);

}  // namespace atomix::testing
