// SPDX-License-Identifier: Apache-2.0
/// \file The verdict of a campaign that groups its failures, or of its merged shards.
#pragma once

#include "sim/testing/campaign/verdicts.hpp"
#include "sim/testing/search.hpp"

#include <string>
#include <utility>

namespace atomix::testing {

struct search_scope {
  bool aims = false;
  std::string doubt;  ///< see `totals`
  extent covers = extent::campaign;
};

/// Like `judge`. Requires: `r` has its groups, its sums and its last progress.
inline void judge_search(search_result& r, sim::evidence seen, const search_scope& scope) {
  for (const failure_group& each : r.groups)
    seen.known += each.is_known ? each.runs : 0;
  if (scope.aims) seen.doubt = scope.doubt;  // a seed does not name an aimed run
  if (scope.aims && r.progress.back().known_places == 0) {
    seen.gaps.push_back(
        {"the search has found no place to aim at",
         "It needs a role with faults, whose command has several threads, writes files or prints "
         "lines after it is ready."});
  }
  judge(r.overall, std::move(seen), scope.covers);
}

}  // namespace atomix::testing
