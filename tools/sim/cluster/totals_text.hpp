// SPDX-License-Identifier: Apache-2.0
/// \file The summary of a campaign of `atomix sim`.
#pragma once

#include "sim/testing/campaign/totals.hpp"

#include <string>
#include <vector>

namespace atomix::tools {

/// Returns what the totals show of runs that were drawn from `options`. `list` is that of
/// `--faults`.
[[nodiscard]] sim::evidence evidence_of(
    const testing::totals& all, const sim::run_options& options, const std::string& list);
[[nodiscard]] std::vector<std::size_t> missing_probes(const testing::totals& all);
/// Returns the names of the conditional checks that applied in no run.
[[nodiscard]] std::vector<std::string> missing_checks(const testing::totals& all);
/// Returns a warning if a kind that this list of `--faults` names has never happened.
[[nodiscard]] std::string show_absent_faults(const std::string& list, const testing::totals& all);
[[nodiscard]] std::string table_of_probes(const testing::totals& all);
/// Says in how many runs each conditional check applied.
[[nodiscard]] std::string show_checks(const testing::totals& all);
[[nodiscard]] std::string table_of_checks(const testing::totals& all);
/// `seconds` is the wall time of this process. `speeds` has, for each of its runs, the simulated
/// seconds per real second.
[[nodiscard]] std::string show_totals(
    const testing::totals& all, double seconds, std::vector<double> speeds);

}  // namespace atomix::tools
