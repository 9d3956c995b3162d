// SPDX-License-Identifier: Apache-2.0
/// \file Looks for an order of the operations of one part that its model accepts.
/// Internal: installed only because other headers need it.
#pragma once

#include "sim/checker/history/verdict.hpp"
#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

namespace atomix::checker {

struct search_limits {
  /// The most configurations to visit, in all parts together. Each takes about 50 bytes.
  std::size_t configurations = 5'000'000;
  /// Called every few thousand configurations; true ends the search. No clock is read here.
  std::function<bool()> stop;
  /// The most model steps that one search caches, at about 20 bytes each. A new state counts as ten
  /// steps.
  std::size_t steps = ~std::size_t{0};
};

struct search_outcome {
  verdict answer = verdict::unknown;
  /// Positions in the part, in the order found; if there is none, the longest prefix that was
  /// found.
  std::vector<std::size_t> order;
  /// If there is no order: the first operation whose return no order gets past.
  std::size_t stuck = 0;
  std::size_t reached = 0;    ///< the number of returns before that of `stuck`
  std::vector<value> states;  ///< some of the states in which `stuck` was tried
  std::size_t configurations = 0;
};

/// Whether a search uses what the model learned in `study`. That prunes most dead ends, but the
/// remaining ones then end early, in states that are not fit for display.
enum class foresight : std::uint8_t { used, none };

/// Depth-first, just in time: walks calls and returns in their order and branches only where an
/// operation returns that is not in the order yet. Operations that only observe are put into the
/// order as soon as they fit.
///
/// Sources: Wing and Gong 1993 (the search), Lowe 2017 (configurations are remembered, just in
/// time). Our additions: equal operations that never return are only counted; of two configurations
/// that differ only in these counts, the smaller suffices; and such operations are ordered as late
/// as possible, and only when needed.
[[nodiscard]] search_outcome search(
    model& m, const part& p, const search_limits& limits, foresight looks = foresight::used);

}  // namespace atomix::checker
