// SPDX-License-Identifier: Apache-2.0
/// \file Keeps a replica's snapshots: has them taken when the log has grown enough, written, and
/// sent to members that lack what is gone from the log.
///
///   applier --due--> keeper --encode--> applier --state--> keeper --file--> node: the log is cut
///
/// Encoding slows the applier down. So a leader, for whom clients wait, takes over a follower's
/// file if it can. The two newest snapshots are kept, and the log from the older one on.
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/snapshots/snapshot_fetcher.hpp"
#include "actors/snapshots/snapshot_sender.hpp"

#include "raft/storage/log.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace atomix::actors {

struct snapshot_keeper_parts {
  node_id self;
  std::string directory;
  bool durable = true;
  std::uint64_t log_bytes = 0;  ///< the log grows by so much at least between two snapshots
  std::size_t part_bytes = 0;   ///< of what is sent at once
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
  std::vector<node_id> members;  // the others
  std::map<node_id, std::string> names;
  std::uint64_t bytes_covered = 0;  // of the log, by the newest snapshot
  std::uint64_t bytes_due = 0;      // when it was last said that one is due
  bool is_taking = false;
  bool awaits_state = false;  // for that, from the applier
  index_t awaited;            // the entry that the applier waits for
  // When this member led.
  std::size_t asked = 0;       // members
  unsigned times_in_vain = 0;  // since one had a snapshot, or was taking one
  std::optional<snapshot_fetcher> fetcher;
  std::optional<snapshot_sender> sender;
  std::set<std::string> silent_types;  // that were complained of
};

/// There is another snapshot, in place and durable. `state` reads it, if this member is to
/// go on from there.
void take_in(
    snapshots_self self,
    raft::entry_id last,
    std::uint64_t bytes,
    std::shared_ptr<raft::snapshot_reader> state);
/// Takes one once this entry is applied, unless one is under way.
void take_snapshot(snapshots_self self, index_t at_least);
void log_snapshot_event(snapshots_self self, severity level, const std::string& sentence);
[[nodiscard]] std::string member_name(snapshots_self self, node_id member);

snapshots_actor::behavior_type snapshot_keeper(
    snapshots_self self, const world& world, const snapshot_keeper_parts& parts);

}  // namespace atomix::actors
