// SPDX-License-Identifier: Apache-2.0
/// \file Looks for an order of the operations of one part that its model accepts.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

namespace atomix::checker {

enum class verdict : std::uint8_t {
  valid,    ///< there is an order, and it was found
  invalid,  ///< there is none
  unknown,  ///< a limit was reached
};

struct search_limits {
  /// Of all parts together; each takes some 50 bytes.
  std::size_t configurations = 5'000'000;
  /// Asked every few thousand configurations; true ends the search. No clock is read here.
  std::function<bool()> stop;
  /// Of each search: the steps of the model that it remembers, each in some 20 bytes. A new state
  /// counts as ten steps.
  std::size_t steps = ~std::size_t{0};
};

struct search_outcome {
  verdict answer = verdict::unknown;
  /// Positions in the part, in the order found; if there is none, the longest beginning of one.
  std::vector<std::size_t> order;
  /// If there is no order: the first operation whose return nothing leads past.
  std::size_t stuck = 0;
  std::size_t reached = 0;    ///< how many returns come before that one
  std::vector<value> states;  ///< states in which it was tried, some of them
  std::size_t configurations = 0;
};

/// What a model learned about the whole part spares a search most of its wrong ways, but then these
/// end early, and in states that only the search understands.
enum class foresight : std::uint8_t { used, none };

/// Depth-first, just in time: walks calls and returns in their order and branches only where an
/// operation returns that is not in the order yet. Operations that only observe are put into the
/// order as soon as they fit.
///
/// Sources: Wing and Gong 1993 (the search), Lowe 2017 (configurations are remembered, just in
/// time). Ours: never-returned operations that are alike are counted, of two configurations that
/// differ only in these counts the smaller one suffices, and such operations happen as late as they
/// can, and only if something needs them.
[[nodiscard]] search_outcome search(
    model& m, const part& p, const search_limits& limits, foresight looks = foresight::used);

}  // namespace atomix::checker
