// SPDX-License-Identifier: Apache-2.0
/// \file What both ends of a snapshot's transfer share. The protocol is in docs/wire_format.md.
#pragma once

#include "actors/messages/interfaces.hpp"

#include "net/wire.pb.h"

#include "raft/storage/file_system.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace atomix::actors {

struct snapshot_keeper_state;
using snapshots_self = snapshots_actor::stateful_pointer<snapshot_keeper_state>;

/// Used by one job of the disk worker at a time.
struct transferred_file {
  std::string path;
  std::unique_ptr<raft::file> data;
  std::uint64_t size = 0;
  std::uint64_t unsynced = 0;  // written since the last sync
};

[[nodiscard]] std::string request_frame(const wire::SnapshotRequest& request);
/// Members and clients get different types of frames.
[[nodiscard]] std::string part_frame(const snapshot_asker& asker, wire::SnapshotPart part);

}  // namespace atomix::actors
