// SPDX-License-Identifier: Apache-2.0
/// \file Shrinks a failing scenario to one that violates the same property with fewer faults,
/// calls, clients and replicas, in less time, and on a calmer network.
#pragma once

#include "sim/run/run.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/world/engine/violations.hpp"

#include <cstddef>
#include <functional>
#include <vector>

namespace atomix::sim {

struct shrink_limits {
  std::size_t tries_max = 4'000;
  std::function<bool()> out_of_time;  ///< if set, called before each attempt
  /// If set, called with each scenario that still fails. A scenario may be larger than the previous
  /// one when the shrinker starts on another part of the original.
  std::function<void(const scenario& failing, std::size_t tries)> progress;
  /// If set, this runs a scenario instead of `run`, and returns its violations.
  std::function<std::vector<violation>(const scenario&, const run_options&)> run_candidate;
};

struct shrunk {
  scenario smallest;
  violation found;  ///< the violation that `smallest` shows
  std::size_t tries = 0;
};

/// Applies delta debugging (Zeller, Hildebrandt, TSE 2002) to the lists and halves the numbers,
/// until nothing gets smaller. Then does the same on parts of the scenario, until a result is small
/// enough to read at a glance, and finally with other noise. Such a result ends the work once it
/// has not gained for a while.
/// Requires: running `failing` finds `found`.
/// Ensures: running the result violates the same property; for an invariant, at the same place.
[[nodiscard]] shrunk shrink(
    const scenario& failing,
    const violation& found,
    const run_options& options,
    const shrink_limits& limits);

}  // namespace atomix::sim
