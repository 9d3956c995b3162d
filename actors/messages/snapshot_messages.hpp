// SPDX-License-Identifier: Apache-2.0
/// \file The messages between the actors of a replica about snapshots. Included by messages.hpp.
#pragma once

#include "actors/base/member_status.hpp"
#include "actors/state/replica_state.hpp"
#include "actors/state/snapshot_writing.hpp"

#include "net/frame.hpp"
#include "net/transport.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace atomix::wire {
class SnapshotRequest;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::wire

namespace atomix::actors {

// ---- to the applier

/// Asks the applier to encode its state once this entry is applied.
struct encode_state {
  index_t at_least;
};
/// From the disk worker: the next slice of a snapshot may be encoded.
struct slice_due {};
/// The answer to each `state_encoded` but the last of a snapshot.
struct portion_taken {
  bool wants_rest = true;
};
/// From the disk worker: a large state is encoded, so the applier's pause ends.
struct part_encoded {
  std::string label;  ///< empty: nothing was encoded
  std::string state;
};
/// The log now starts after this snapshot, which was checked and is not loaded yet.
struct state_installed {
  std::shared_ptr<raft::snapshot_reader> state;
};
/// From the disk worker: a snapshot is loaded.
struct load_done {
  absl::StatusOr<std::shared_ptr<decoded_snapshot>> state;
};
/// Tells the applier when the next snapshot is due: once it has applied `due_at` bytes of the log
/// in all.
struct snapshot_plan {
  std::uint64_t due_at = 0;
  std::uint64_t reminder = 0;  ///< the applier repeats `snapshot_due` after this many more bytes
};

// ---- to the node, and to the log writer

/// There is a new snapshot.
struct snapshot_ready {
  raft::entry_id newest;
  raft::entry_id log_begins;                     ///< entries up to this one may be deleted
  std::shared_ptr<raft::snapshot_reader> state;  ///< not null: this member continues from it
};
struct cut_order {
  raft::entry_id upto;
  raft::entry_id newest;  ///< see `raft::log::cut`
};

// ---- to the peers actor, and to the gateway

/// For the member `to`: frames about snapshots, or hashes of states.
struct peer_frames {
  node_id to;
  std::string bytes;
};
/// A part of a snapshot, for a client.
struct client_frame {
  net::connection_id client;
  std::string bytes;
};

// ---- to who keeps the snapshots

/// The answer to `encode_state`: one for each portion of the snapshot.
struct state_encoded {
  std::shared_ptr<encoded_snapshot> state;
};
struct snapshot_due {
  index_t applied;
  std::uint64_t bytes_applied = 0;  ///< of the log, in all
  bool leads = false;
};
/// From the disk worker: a part of the snapshot is written, or all of it.
struct snapshot_written {
  std::shared_ptr<snapshot_writing> what;
  absl::StatusOr<bool> is_complete;
};
/// Whether the state of this member is known to differ from that of another one.
struct states_compared {
  bool differ = false;
};
/// This member lacks entries that are gone from the leader's log.
struct snapshot_wanted {
  node_id from;
};
/// Asks for the empty snapshot with which the log of a new cluster begins.
struct first_snapshot_wanted {
  raft::configuration members;
};
/// That snapshot is durable and in place, unless there is an error.
struct first_snapshot_written {
  absl::StatusOr<std::shared_ptr<raft::snapshot_reader>> state;
};
/// A client, or another member, that wants a snapshot.
struct snapshot_asker {
  node_id member;             ///< the id of a member; for a client, an id that it has chosen itself
  net::connection_id client;  ///< none: the asker is a member
};
struct part_wanted {
  snapshot_asker by;
  index_t snapshot;  ///< none: the newest
  std::uint64_t offset = 0;
  index_t at_least;
  std::size_t bytes_max = 0;  ///< of a part; a request with 0 is refused
  bool without_data = false;
  index_t damaged;        ///< this snapshot arrived damaged
  std::string remote;     ///< of a client, for the log
  bool cuts_log = false;  ///< an operator wants everything older deleted
};
[[nodiscard]] part_wanted wanted_by(const snapshot_asker& asker, const wire::SnapshotRequest& r);
/// Another member asks for a part of a snapshot, or sends one.
struct snapshot_said {
  node_id from;
  net::frame said;
};
/// From the disk worker: a part that was asked for.
struct part_read {
  snapshot_asker asked_by;
  std::string frame;
  index_t snapshot;
  bool has_failed = false;
  std::uint64_t completed_bytes = 0;  ///< the size of the file, if this is its last part
};
/// From the disk worker: a snapshot of this member was read to its end.
struct snapshot_checked {
  index_t snapshot;
  std::string reporter;  ///< the receiver that found it damaged; empty: no receiver
  absl::Status result;
};
/// The timer for measuring the free disk space.
struct space_due {
  std::uint64_t after_looks = 0;  ///< ignored if another measurement has happened since
};
/// From the disk worker: the free space; absent if the file system does not report it.
struct space_measured {
  std::optional<std::uint64_t> free_bytes;
  std::uint64_t reserve_bytes = 0;  ///< for this and the next, see `space_facts`
  std::uint64_t reserved_bytes = 0;
};
/// Time to close files whose receivers have stopped asking.
struct deliveries_due {};
/// Time to check whether the download of a snapshot has stalled.
struct download_due {};
/// From the disk worker: a received part is stored.
struct part_stored {
  std::uint64_t transfer = 0;
  absl::Status result;
};
/// From the disk worker: a received snapshot is complete and in place.
struct snapshot_fetched {
  raft::entry_id last;
  absl::StatusOr<std::uint64_t> bytes;
  std::shared_ptr<raft::snapshot_reader> state;  ///< if it was asked for
};

// ---- questions

struct snapshot_view {
  raft::entry_id newest;
  std::uint64_t bytes = 0;
  std::uint64_t log_bytes = 0;
  bool is_busy = false;  ///< a snapshot is being taken or fetched
  bool log_lacks_room = false;
  std::optional<std::uint64_t> free_bytes = {};
  std::uint64_t unfit_bytes = 0;  ///< the size of a snapshot for which the disk has no room
  damage_status damage = {};
};

}  // namespace atomix::actors
