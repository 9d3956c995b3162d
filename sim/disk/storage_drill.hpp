// SPDX-License-Identifier: Apache-2.0
/// \file Runs `raft/storage` alone against a model: appends, snapshots, cuts and restarts, with
/// disk errors, and with power losses in the middle of every step. A cluster rarely loses power
/// between two given system calls; without actors, trying each of them costs little.
#pragma once

#include "raft/base/prng.hpp"

#include <cstdint>
#include <string>

namespace atomix::sim {

/// Returns the first violation; empty if there is none. It reaches no probes or fault points.
[[nodiscard]] std::string run_storage_drill(prng chance, std::uint64_t steps);

}  // namespace atomix::sim
