// SPDX-License-Identifier: Apache-2.0
/// \file The empty snapshot with which a cluster from `atomix init` begins. Each founder writes it
/// itself, and continues as if it had fetched it.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/status/statusor.h>

#include <memory>
#include <string>

namespace atomix::actors {

/// Puts the snapshot of the index `members.founded_at` in place, and opens it.
[[nodiscard]] absl::StatusOr<std::shared_ptr<raft::snapshot_reader>> write_empty_snapshot(
    raft::file_system& files,
    const std::string& directory,
    const raft::configuration& members,
    bool durable);

}  // namespace atomix::actors
