// SPDX-License-Identifier: Apache-2.0
/// \file Assembles the record of a finished run: the recorded events, what clients saw, and what
/// the checks say.
#pragma once

#include "sim/run/run.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/wire/recorder_log.hpp"
#include "sim/world/record/record.hpp"
#include "sim/world/recording/recorder.hpp"

#include <optional>
#include <vector>

namespace atomix::sim {

struct run_traces {
  recorder& recorded;
  recorder_log& recorded_log;
  const client_history& book;
  const std::vector<committed_entry>& log;
  circumstances around;
  resources::machine_registry machines;  ///< the types that the replicas know
  more_words words;                      ///< describes types that are not in the catalog
  own_calls own;
  sim_time until;  ///< see `run_options::record_until`
};

/// Lets the record describe operations and messages as the system under test does.
void use_words_of(const system_under_test& system, recorder& events, recorder_log& log);

/// Returns the record of the run. The caller adds the build, and how to repeat the run.
[[nodiscard]] run_record write_down(const run_traces& traces, const run_report& report);

/// A record keeps only the newest events, but calls are judged at the end of a run. If the record
/// of `report` has dropped events, returns the time at which a second recording should stop so that
/// it covers the violation.
[[nodiscard]] std::optional<sim_time> better_end_of_record(const run_report& report);

}  // namespace atomix::sim
