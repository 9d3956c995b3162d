// SPDX-License-Identifier: Apache-2.0
/// \file Marks the calls that an anomaly names, and chooses the calls that a page shows.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/world/record/record.hpp"

#include <span>
#include <string>
#include <vector>

namespace atomix::sim {

/// Operation `i` of the history that was checked is `calls[numbers[i]]`. An anomaly that shares a
/// call with an earlier one is not marked.
void mark_anomalies(
    const std::vector<checker::anomaly>& all,
    std::span<const std::size_t> numbers,
    std::vector<call_bar>& calls);

/// Returns the name of an anomaly and its sentences, each on a line of its own.
[[nodiscard]] std::string text_of_anomaly(const checker::anomaly& found, const char* indent);

/// If there are too many calls for a page, it shows the newest ones up to `until`. `where` says
/// which file has all of them.
void leave_out_calls(run_record& record, sim_time until, const char* where);

}  // namespace atomix::sim
