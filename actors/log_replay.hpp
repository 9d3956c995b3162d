// SPDX-License-Identifier: Apache-2.0
/// \file Applies a log outside of a cluster, with the applier that replicas use.
#pragma once

#include "actors/replica_state.hpp"
#include "actors/runtime.hpp"

#include <memory>
#include <vector>

namespace atomix::actors {

/// The state after `entries`, which follow `snapshot` (null: none). Blocks.
/// Requires: `host` has a disk; snapshots are on after the last entry.
[[nodiscard]] saved_state replay_log(
    runtime& host,
    const resources::machine_registry& machines,
    std::shared_ptr<loaded_state> snapshot,
    std::vector<raft::entry> entries);

}  // namespace atomix::actors
