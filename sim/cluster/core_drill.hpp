// SPDX-License-Identifier: Apache-2.0
/// \file Runs Raft cores alone, under the same checks as in a cluster. Without actors, codecs and
/// files, a drill has many more elections, snapshots and changes of members than a run.
#pragma once

#include "raft/base/prng.hpp"

#include <cstdint>
#include <string>

namespace atomix::sim {

/// A round is one tick of each node. Returns the first violation; empty if there is none. It
/// reaches no probes.
[[nodiscard]] std::string run_core_drill(prng chance, std::uint64_t rounds);

}  // namespace atomix::sim
