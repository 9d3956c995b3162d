// SPDX-License-Identifier: Apache-2.0
/// \file Runs `raft/storage` alone against a model: appends, snapshots, cuts and restarts, with
/// disk errors, and with power losses in the middle of every step. A cluster rarely loses power
/// between two given system calls; without actors, trying each of them costs little.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <string>

namespace atomix::sim {

struct storage_drill_options {
  disk_model model = disk_model::posix;
  bool cuts_at_any_time = true;  ///< false: only soon after a snapshot
};

/// Returns the first violation; empty if there is none. It reaches no probes or fault points.
[[nodiscard]] std::string run_storage_drill(
    prng rng, std::uint64_t steps, const storage_drill_options& how = {});

}  // namespace atomix::sim
