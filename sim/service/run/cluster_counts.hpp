// SPDX-License-Identifier: Apache-2.0
/// \file What a run of our cluster counts.
#pragma once

#include "sim/run/run_report.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/scenario/focus.hpp"
#include "sim/service/workload/workload.hpp"

#include "instrumentation/probe.hpp"

#include <cstdint>

namespace atomix::sim {

struct cluster_counts {
  named_counts points;  ///< fault points, and how often they were reached
  probe_counts probed{};
  check_counts checks{};
  workload_counts clients;
  std::uint64_t elections = 0;
  std::uint64_t restarts = 0;
  std::uint64_t lost = 0;  ///< replicas without a disk, or that refuse to start from a damaged log
  std::uint64_t committed = 0;
};

/// Requires: it is the report of a run of our cluster.
[[nodiscard]] const cluster_counts& counts_of(const run_report& report);

// The names of our tables in `run_report::tables`, beside `totals_table`.
inline constexpr const char* points_table = "points";
inline constexpr const char* focus_table = "focus";                ///< runs
inline constexpr const char* probed_table = "probed";              ///< times, by probe
inline constexpr const char* probed_runs_table = "probed_runs";    ///< runs, by probe
inline constexpr const char* checked_table = "checked";            ///< cases, by conditional check
inline constexpr const char* exempt_table = "exempt";              ///< cases, by conditional check
inline constexpr const char* checked_runs_table = "checked_runs";  ///< runs, by conditional check

/// A user's test counts the calls of handles itself, so only the catalog's runs are `with_calls`.
[[nodiscard]] count_tables tables_of(
    const cluster_counts& counts, run_focus focus, bool with_calls);

}  // namespace atomix::sim
