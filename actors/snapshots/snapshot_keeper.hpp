// SPDX-License-Identifier: Apache-2.0
/// \file The actor that requests a snapshot when the log has grown enough, writes it, and sends it
/// to members that need entries which are gone from the log.
///
///   applier --due--> keeper --encode--> applier --state--> keeper --file--> node: the log is cut
///
/// Encoding slows the applier down, and clients wait for the leader. So a leader copies a
/// follower's file if it can. The two newest snapshots are kept, and the log from the older one on.
/// If disk space is short, or an operator asks, only the newest snapshot is kept.
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/rules/replica_setup.hpp"
#include "actors/snapshots/applied_bytes.hpp"
#include "actors/snapshots/scrubber.hpp"
#include "actors/snapshots/snapshot_fetcher.hpp"
#include "actors/snapshots/snapshot_sender.hpp"
#include "actors/snapshots/space_watch.hpp"

#include "raft/storage/log.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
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
  std::uint64_t log_bytes = 0;  ///< the least growth of the log between two snapshots
  std::size_t part_bytes = 0;   ///< the most that one frame carries
  std::shared_ptr<raft::log> log;
  // The snapshots that the directory holds at startup.
  raft::entry_id newest;
  std::uint64_t newest_bytes = 0;
  raft::entry_id older;
  std::uint64_t margin_bytes = 0;  ///< see `space_facts`
  scrub_setup scrub = {};
  member_notes notes = {};
  std::shared_ptr<damage_record> damage = std::make_shared<damage_record>();
  bool has_damaged_snapshot = false;  ///< the start has passed over it
  std::string cluster_name = {};      ///< each snapshot records it, because any may become a backup
};

/// See keeper_repair.hpp.
struct repair_state {
  std::shared_ptr<scrubber> pass;  // null between two passes
  std::uint64_t scrubbed_bytes = 0;
  unsigned extra_passes = 0;                       // begun after a repair, beside the periodic one
  std::map<std::uint64_t, absl::Status> segments;  // the damaged ones
  std::set<index_t> snapshots;                     // the damaged ones
  std::uint64_t removed_upto = 0;                  // late reports about these segments are ignored
  bool is_log_needed = false;                      // a damaged entry was met since the last step
  bool is_planned = false;                         // the next step comes by itself
  std::chrono::milliseconds pause{0};
};

/// The snapshot that is being written. See keeper_writing.hpp.
struct snapshot_draft {
  std::optional<encoded_snapshot> held;     // the portions that came before the file was begun
  std::shared_ptr<raft::file_system> copy;  // if set, the file is in this in-memory file system
  std::shared_ptr<snapshot_writing> file;
  std::uint64_t bytes = 0;  // of all portions so far
  absl::Status failure;     // after it, portions are only counted, to report the room they need
};

struct snapshot_keeper_state {
  static constexpr const char* name = "snapshots";

  replica_refs actors;
  actors::world world;
  snapshot_keeper_parts parts;
  std::vector<known_member> others;
  std::uint64_t bytes_covered = 0;  // the log bytes that the newest snapshot covers
  std::uint64_t bytes_due = 0;      // the log bytes applied at the last `snapshot_due`
  // `encoding` waits for the first portion of a snapshot, and `continuing` for a later one.
  enum class stage : std::uint8_t { idle, encoding, writing, continuing } taking = stage::idle;
  snapshot_draft draft;
  index_t awaited;  // the entry that the applier waits for before it encodes
  // On a leader: selects the member that it asks for a snapshot, in turn.
  std::size_t asked = 0;
  unsigned failed_attempts = 0;  // consecutive failures
  index_t newest_own;            // the last snapshot that this process has taken itself
  bool states_differ = false;    // then copies of other members' snapshots are not trusted
  std::shared_ptr<bool> life = std::make_shared<bool>();  // disk work may end after the actor
  std::unique_ptr<transfer_port> port;
  std::optional<snapshot_fetcher> fetcher;
  std::optional<snapshot_sender> sender;
  std::set<std::string> unsavable_types;  // the types that a warning has already named
  bool is_unsavable = false;              // the last attempt met a type that cannot be saved
  bool snapshots_are_on = false;
  bool is_disk_full = false;  // the disk is full, and the reserve is used up
  bool avoids_disk = false;   // the next snapshot goes to memory if a backup waits for it
  std::uint64_t quota_bytes = 0;
  space_watch space;
  space_facts measured;
  // From the last measurement that found no unfinished snapshot.
  std::optional<std::uint64_t> free_bytes;
  std::uint64_t unfit_bytes = 0;       // the size of a snapshot that did not fit
  std::uint64_t looks = 0;             // the number of measurements of the free space
  std::uint64_t bytes_in_newest = 0;   // log bytes that the newest snapshot covers, at least
  std::uint64_t bytes_measured = 0;    // log bytes that were applied at the last measurement
  applied_bytes applied;               // bytes applied since the newest snapshot
  index_t trimmed_to;                  // the log was cut up to this snapshot
  std::optional<index_t> trim_wanted;  // cut the log once a snapshot covers this entry
  repair_state repair;
};

using snapshots_self = snapshots_actor::stateful_pointer<snapshot_keeper_state>;

/// Takes a snapshot once this entry is applied, unless one is in progress.
void request_snapshot(snapshots_self self, index_t at_least);
/// Removes all snapshots before the newest one except `older`, and the part of the log that none of
/// them needs. For `state` see `snapshot_ready`.
void remove_old_files(
    snapshots_self self, raft::entry_id older, std::shared_ptr<raft::snapshot_reader> state);

snapshots_actor::behavior_type snapshot_keeper(
    snapshots_self self, const world& world, const snapshot_keeper_parts& parts);

}  // namespace atomix::actors
