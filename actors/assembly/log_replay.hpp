// SPDX-License-Identifier: Apache-2.0
/// \file Applies a log outside of a cluster, with the applier that replicas use.
#pragma once

#include "actors/state/replica_state.hpp"
#include "actors/state/snapshot_writing.hpp"

#include <memory>
#include <vector>

namespace atomix::actors {

/// Returns the state after `entries`, which follow `snapshot` (null: none). Blocks until the replay
/// has ended.
/// Requires: snapshots are on after the last entry.
/// Errors: unknown – a machine threw an exception, or memory ran out.
[[nodiscard]] absl::StatusOr<encoded_snapshot> replay_log(
    const resources::machine_registry& machines,
    std::shared_ptr<decoded_snapshot> snapshot,
    std::vector<raft::entry> entries);

}  // namespace atomix::actors
