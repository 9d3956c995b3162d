// SPDX-License-Identifier: Apache-2.0
/// \file Snapshots on their way between members, part by part: who needs one asks for each. The
/// part of `snapshot_keeper` that knows the other members.
#pragma once

#include "actors/interfaces.hpp"
#include "actors/mailbox_elements.hpp"

#include "raft/storage/file_system.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace atomix::actors {

struct snapshot_keeper_state;

/// Used by one job of the disk worker at a time.
struct transferred_file {
  std::string path;
  std::unique_ptr<raft::file> data;
  std::uint64_t size = 0;
  std::uint64_t unsynced = 0;  // written since the last sync
};

/// From another member.
struct snapshot_transfer {
  std::uint64_t number = 0;  // what is late, and of an earlier one, does not count
  node_id from;
  index_t at_least;
  bool is_needed = false;  // to go on from; else it only takes the place of an own one
  std::shared_ptr<transferred_file> file;
  index_t index;             // of the snapshot; none: nothing has come yet
  std::uint64_t offset = 0;  // of what comes next
  bool is_storing = false;
  bool has_moved = true;  // since somebody last looked
};

/// To another member.
struct snapshot_delivery {
  raft::entry_id last;
  std::shared_ptr<transferred_file> file;
  unsigned age = 0;  // in snapshots that were taken meanwhile
};

using snapshots_self = snapshots_actor::stateful_pointer<snapshot_keeper_state>;

/// Begins to fetch a snapshot from there, or asks again for what did not come.
void fetch_snapshot(snapshots_self self, node_id from, index_t at_least, bool is_needed);
void hear_of_snapshots(snapshots_self self, const snapshot_said& in);
void send_part(snapshots_self self, const part_wanted& what);
/// Those who wanted a snapshot that there was not yet: with an error, if it does not come.
void answer_waiting(snapshots_self self, const std::string& error);
void note_stored(snapshots_self self, const part_stored& done);
void note_fetched(snapshots_self self, snapshot_fetched& done);

}  // namespace atomix::actors
