// SPDX-License-Identifier: Apache-2.0
/// \file Runs the history checker on recorded calls, exactly as `atomix check` would on their
/// history file.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/checker/search/search.hpp"
#include "sim/run/calls/checked_calls.hpp"
#include "sim/world/record/record.hpp"

#include <cstddef>
#include <vector>

namespace atomix::sim {

struct recorded_history {
  checker::history history;
  std::vector<std::size_t> calls;  ///< for each operation, its position among the given calls
};

/// Returns the history of `calls`, with the same order and positions as `write_history` uses.
[[nodiscard]] recorded_history history_of(const std::vector<call_bar>& calls);

/// Checks the calls. For each object that is not linearizable, marks the offending call with the
/// checker's explanation.
[[nodiscard]] checked_calls check_calls(
    std::vector<call_bar>& calls, const checker::search_limits& limits);

}  // namespace atomix::sim
