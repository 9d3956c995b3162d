// SPDX-License-Identifier: Apache-2.0
/// \file Puts together the record of a run that is over: what was recorded on the way, what clients
/// saw, and what the checks say.
#pragma once

#include "sim/history/client_history.hpp"
#include "sim/history/log_order_check.hpp"
#include "sim/recording/recorder.hpp"
#include "sim/report/record.hpp"
#include "sim/run/run.hpp"

#include <optional>
#include <vector>

namespace atomix::sim {

struct run_traces {
  recorder& recorded;
  const client_history& book;
  const std::vector<committed_entry>& log;
  circumstances around;
  resources::machine_registry machines;  ///< that replicas know
  more_words words;                      ///< for those that are not of the catalog
  own_calls own;
  sim_time until;  ///< see `run_options::record_until`
};

/// The writer of the report adds how to repeat the run, and the build.
[[nodiscard]] run_record write_down(const run_traces& traces, const run_report& report);

/// A record keeps the newest events, but calls are judged at the end of a run. If the record of
/// `report` has lost the time of its violation, returns where another record should end.
[[nodiscard]] std::optional<sim_time> better_end_of_record(const run_report& report);

}  // namespace atomix::sim
