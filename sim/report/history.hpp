// SPDX-License-Identifier: Apache-2.0
/// \file What clients saw, in Jepsen's format (EDN): for its checkers, and for ours.
#pragma once

#include "sim/report/text_sink.hpp"
#include "sim/world/record/record.hpp"

#include <cstddef>
#include <vector>

namespace atomix::sim {

/// Writes one map per line, sorted by time. `:index` counts the lines:
///
///     {:process 3, :type :invoke, :f :acquire, :value nil, :time 12000, :index 0, :key "lock",
///      :model :lock}
///
/// Completions are `:ok`, `:fail` or `:info`; a call that never returned has none. Their value is
/// the result, or else the argument, with an `:error` where there was one. `:key` names the object,
/// `:model` what checks it (`atomix check`); `:log-index` is the position in the log. `:init` is
/// what the object holds at first, where that is not what its model begins with.
/// Faults are operations of the process `:nemesis`. At one moment, completions of earlier calls
/// come first unless the record gives their order.
void write_history(const run_record& record, text_sink& out);

/// A line about a call in such a history.
struct history_line {
  sim_time at = 0;
  std::size_t call = 0;  ///< position among the calls
  bool completion = false;
};

/// Returns the lines of all calls, in the order of the history.
[[nodiscard]] std::vector<history_line> history_lines(const std::vector<call_bar>& calls);

/// Writes the verdict: `{:valid? false, :seed 42, ..., :checks {:election-safety {:valid? false,
/// ...}}}`.
void write_results(const run_record& record, text_sink& out);

}  // namespace atomix::sim
