// SPDX-License-Identifier: Apache-2.0
/// \file For tests of one check: three nodes, entries for their logs, and what the check finds.
#pragma once

#include "sim/world/engine/violations.hpp"

#include "raft/core/core.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace atomix::sim {

inline constexpr node_id ada{1};
inline constexpr node_id bob{2};
inline constexpr node_id eve{3};

inline raft::entry entry(std::uint64_t term, std::uint64_t index, std::string data = "") {
  raft::entry made;
  made.id = {term_t{term}, index_t{index}};
  made.data = shared_bytes{std::move(data)};
  return made;
}

struct findings_fixture : testing::Test {
  world at{1};
  findings found{at};

  /// The property that was violated first; empty if there is none.
  [[nodiscard]] std::string first() const {
    return found.empty() ? "" : found.all().front().property;
  }
};

}  // namespace atomix::sim
