// SPDX-License-Identifier: Apache-2.0
/// \file Cuts and joins scenarios, so that a run repeats the beginning of another one.
#pragma once

#include "sim/testing/checkpoints/trunk.hpp"
#include "sim/world/nodes/place_notes.hpp"

namespace atomix::testing {

/// Returns the scenario without the faults that have no effect up to that moment. `notes` are those
/// of its run.
[[nodiscard]] sim::scenario beginning_of(
    sim::scenario what, const sim::place_notes& notes, sim::sim_duration length);

/// Returns a scenario that runs as `beginning` does, and then goes on with faults of `other`. If
/// the beginning ends when the guests are ready, the calls are those of `other` too.
/// Requires: `beginning` has no fault that starts after its end.
[[nodiscard]] sim::scenario extended(const run_beginning& beginning, const sim::scenario& other);

}  // namespace atomix::testing
