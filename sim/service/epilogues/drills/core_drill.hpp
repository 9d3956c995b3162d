// SPDX-License-Identifier: Apache-2.0
/// \file Runs Raft cores alone, under the same checks as in a cluster. Without actors, codecs and
/// files, a drill has many more elections, snapshots and changes of members than a run.
#pragma once

#include "raft/base/prng.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace atomix::sim {

using line_reader = std::function<void(const std::string&)>;

/// A round is one tick of each node. Returns the first violation; empty if there is none. It
/// reaches no probes. `trace` gets a line for each message and fault.
[[nodiscard]] std::string run_core_drill(
    prng rng, std::uint64_t rounds, const line_reader& trace = {});

}  // namespace atomix::sim
