// SPDX-License-Identifier: Apache-2.0
/// \file Snapshot files and restored directories, for the storage drill. Each trial returns its
/// violation; empty if there is none.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log.hpp"

#include <string>
#include <vector>

namespace atomix::sim {

/// The description of a snapshot that ends with this entry.
[[nodiscard]] raft::log_start snapshot_start(raft::entry_id last);
/// Writes a snapshot into the data directory as a replica does.
[[nodiscard]] absl::Status write_snapshot(
    disk& media, const raft::log_start& start, const std::vector<std::string>& parts);

/// Checks that a snapshot returns its parts, and that both readers notice damage. A large one has
/// several blocks.
[[nodiscard]] std::string try_snapshot_file(prng rng, bool is_large);
/// Checks that a restore that loses power can be repeated, and that its directory never starts
/// without the snapshot.
[[nodiscard]] std::string try_restore(prng rng, raft::log_options options);

}  // namespace atomix::sim
