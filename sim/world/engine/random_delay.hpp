// SPDX-License-Identifier: Apache-2.0
/// \file Random durations.
#pragma once

#include "sim/world/engine/time.hpp"

#include "raft/base/prng.hpp"

namespace atomix::sim {

/// Draws an exponentially distributed duration, at most 64 times `mean`. It uses integers, so every
/// host gets the same result.
[[nodiscard]] sim_duration draw_exponential(prng& rng, sim_duration mean);

}  // namespace atomix::sim
