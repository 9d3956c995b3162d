// SPDX-License-Identifier: Apache-2.0
/// \file The forms in which a failed run is shown: its cause, its calls, its scenario file and its
/// record.
#pragma once

#include "sim/report/store.hpp"
#include "sim/testing/campaign/shrinking.hpp"
#include "sim/world/record/record.hpp"

#include <string>

namespace atomix::testing {

/// Returns the last aimed faults before the failure, in plain words; empty if there are none.
/// Requires: the run was asked to explain.
[[nodiscard]] std::string cause_of(const run_outcome& outcome);

/// `first` is the outcome before any shrinking: it knows the files of the host.
[[nodiscard]] std::string scenario_file_of(
    const runner& runs, const failure& shown, const run_outcome& first);

/// Repeats the run, in this process. A run that dies is recorded up to the step before.
[[nodiscard]] sim::run_record record_of(const runner& runs, const failure& shown);

/// Writes the report. If the record has a scenario file, its command replays the report's copy.
/// Returns the path of the page, or else an error message.
[[nodiscard]] std::string write_report_of(sim::run_record record, const sim::report_place& place);

/// Returns the last calls that began until `moment`, with their answers, a line each.
[[nodiscard]] std::string calls_until(sim::sim_time moment, const sim::run_record& record);

}  // namespace atomix::testing
