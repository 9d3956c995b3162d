// SPDX-License-Identifier: Apache-2.0
/// \file The actor that requests a snapshot when the log has grown enough, writes it, and sends it
/// to members that need entries which are gone from the log.
///
///   applier --due--> keeper --encode--> applier --state--> keeper --file--> node: the log is cut
///
/// Encoding slows the applier down, and clients wait for the leader. So a leader copies a
/// follower's file if it can. The two newest snapshots are kept, and the log from the older one on.
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/snapshots/snapshot_fetcher.hpp"
#include "actors/snapshots/snapshot_sender.hpp"

#include "raft/storage/log.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

struct snapshot_keeper_parts {
  node_id self;
  std::string directory;
  bool durable = true;
  std::uint64_t log_bytes = 0;           ///< the least growth of the log between two snapshots
  std::size_t part_bytes = 0;            ///< the most that one frame carries
  std::shared_ptr<const raft::log> log;  ///< for its size
  // What the directory holds.
  raft::entry_id newest;
  std::uint64_t newest_bytes = 0;
  raft::entry_id older;
};

struct snapshot_keeper_state {
  static constexpr const char* name = "snapshots";

  replica_refs actors;
  actors::world world;
  snapshot_keeper_parts parts;
  std::vector<known_member> others;
  std::uint64_t bytes_covered = 0;  // of the log, by the newest snapshot
  std::uint64_t bytes_due = 0;      // of the log, at the last `snapshot_due`
  enum class stage : std::uint8_t { idle, encoding, writing } taking = stage::idle;
  index_t awaited;  // the entry that the applier waits for before it encodes
  // Of a leader that asks others for a snapshot.
  std::size_t asked = 0;
  unsigned failed_attempts = 0;  // in a row
  index_t newest_own;            // the last snapshot that this process has taken itself
  bool states_differ = false;    // then copies of other members' snapshots are not trusted
  std::unique_ptr<transfer_port> port;
  std::optional<snapshot_fetcher> fetcher;
  std::optional<snapshot_sender> sender;
  std::set<std::string> unsavable_types;  // that a warning has named
};

using snapshots_self = snapshots_actor::stateful_pointer<snapshot_keeper_state>;
snapshots_actor::behavior_type snapshot_keeper(
    snapshots_self self, const world& world, const snapshot_keeper_parts& parts);

}  // namespace atomix::actors
