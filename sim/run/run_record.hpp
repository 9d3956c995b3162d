// SPDX-License-Identifier: Apache-2.0
/// \file Assembles the record of a finished run: the recorded events, what clients saw, and what
/// the checks say.
#pragma once

#include "sim/run/run.hpp"
#include "sim/world/record/record.hpp"
#include "sim/world/recording/recorder.hpp"

#include <optional>
#include <vector>

namespace atomix::sim {

struct run_traces {
  recorder& recorded;
  deployment& deployed;
  own_calls own;
  sim_time until;  ///< see `run_options::record_until`
};

/// Adds the calls that users' programs have recorded to those of the deployment. They get processes
/// of their own. An object that has the name of one of its objects is called "NAME (own)".
void add_own_calls(std::vector<call_bar> own, run_record& record);

/// Returns the record of the run. The caller adds the build, and how to repeat the run.
[[nodiscard]] run_record write_down(const run_traces& traces, const run_report& report);

/// A record keeps only the newest events, but calls are judged at the end of a run. If the record
/// of `report` has dropped events, returns the time at which a second recording should stop so that
/// it covers the violation.
[[nodiscard]] std::optional<sim_time> better_end_of_record(const run_report& report);

}  // namespace atomix::sim
