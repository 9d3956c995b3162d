// SPDX-License-Identifier: Apache-2.0
/// \file Asks the checker of histories about calls, exactly as `atomix check` will when it reads
/// the history that is written of them.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/checker/search/search.hpp"
#include "sim/history/checked_calls.hpp"
#include "sim/report/record.hpp"

#include <cstddef>
#include <vector>

namespace atomix::sim {

struct recorded_history {
  checker::history history;
  std::vector<std::size_t> calls;  ///< for each operation, its position among the given calls
};

/// The operations of `calls`, in the order and with the positions of `write_history`.
[[nodiscard]] recorded_history history_of(const std::vector<call_bar>& calls);

/// Marks the call of each object that cannot be explained, with the checker's sentence.
[[nodiscard]] checked_calls check_calls(
    std::vector<call_bar>& calls, const checker::search_limits& limits);

}  // namespace atomix::sim
