// SPDX-License-Identifier: Apache-2.0
/// \file Asks the checker of histories about the calls of a record, exactly as `atomix check` will
/// when it reads the history that is written of them.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/checker/search/search.hpp"
#include "sim/report/record.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace atomix::sim {

struct recorded_history {
  checker::history history;
  std::vector<std::size_t> calls;  ///< position in `run_record::calls` of each operation
};

/// What `checker::read_history` makes of the text of `write_history`, without the detour.
[[nodiscard]] recorded_history history_of(const run_record& record);

struct checked_calls {
  checker::verdict answer = checker::verdict::valid;
  std::size_t objects = 0;
  std::size_t calls = 0;  ///< that some model knows
  /// "linearizable, 304 calls of 6 objects".
  [[nodiscard]] std::string to_string() const;
};

/// Marks the call of each object that cannot be explained, with the checker's sentence.
[[nodiscard]] checked_calls check_calls(run_record& record, const checker::search_limits& limits);

}  // namespace atomix::sim
