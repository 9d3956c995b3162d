// SPDX-License-Identifier: Apache-2.0
/// \file How long something takes, if nobody knows.
#pragma once

#include "sim/engine/time.hpp"

#include "raft/base/prng.hpp"

namespace atomix::sim {

/// Exponentially distributed around `mean`, in integers: equal on every computer. At most 64 means.
[[nodiscard]] sim_duration draw_exponential(prng& chance, sim_duration mean);

}  // namespace atomix::sim
