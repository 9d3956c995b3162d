// SPDX-License-Identifier: Apache-2.0
/// \file Marks the calls that an anomaly or a finding names, and chooses the calls that a page
/// shows.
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

/// The claims that the last reads of guests check.
inline constexpr const char* write_survival_check = "acknowledged writes survive";
inline constexpr const char* append_survival_check = "acknowledged appends survive";

/// Whether the last read of a list or a register shows that an acknowledged write is lost. Weak
/// levels may order the writes of a register in any way, so each of them may be the last.
[[nodiscard]] bool has_lost(const checker::value& read, const checker::value& written);

/// If the first finding is a lost write of a transaction, marks that write and the read without it.
void mark_lost_write(run_record& record);

/// Returns the name of an anomaly and its sentences, each on a line of its own.
[[nodiscard]] std::string text_of_anomaly(const checker::anomaly& found, const char* indent);

/// If there are too many calls for a page, it shows the newest ones up to `until`. `where` says
/// which file has all of them.
void leave_out_calls(run_record& record, sim_time until, const char* where);

}  // namespace atomix::sim
