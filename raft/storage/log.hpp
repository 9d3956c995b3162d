// SPDX-License-Identifier: Apache-2.0
/// \file Durable storage of one node: term, vote and log, as a segmented write-ahead log.
/// Used by the log writer's disk worker only. The format is in docs/log_format.md.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"
#include "raft/storage/log/mapped_entries.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <absl/types/span.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::raft {

enum class durability : std::uint8_t {
  disk,    ///< fdatasync before anything is promised
  memory,  ///< no sync at all: survives a killed process, not a power cut. For measuring only.
};

struct log_options {
  std::string directory;
  std::string cluster;        ///< name of the cluster; a directory of another cluster is refused
  std::string node;           ///< this member's name; a directory of another member is refused
  std::string fresh_uuid;     ///< identity for a directory that has none yet (36 characters)
  unsigned fresh_format = 2;  ///< for such a directory; tests use 1 to imitate earlier versions
  std::uint64_t segment_bytes = 64U << 20U;  ///< [4 KiB, 1 GiB]; files are filled ahead
  durability level = durability::disk;
  /// Names of all members, in any order. A log of format 1 does not say who they are: then a
  /// directory that was started with other members is refused. Empty: the list is neither compared
  /// nor kept.
  std::vector<std::string> members;
};

/// Returns how many bytes may be appended between two calls of `log::prepare` so that appends still
/// hit preallocated blocks; at most 128 KiB.
[[nodiscard]] std::uint64_t prepare_distance(const log_options& options);

/// What `log::open` has found in the directory.
struct opened_log {
  recovered_state recovered;
  std::string uuid;                   ///< identity of the data directory
  unsigned made_in = 2;               ///< the format in which the directory was created
  std::vector<std::string> notes;     ///< messages for the operator about what was repaired
  std::uint64_t snapshot_bytes = 0;   ///< the size of the snapshot at `recovered.start`
  entry_id older_snapshot;            ///< an older snapshot that is also kept; {0, 0}: none
  mapped_entries mapped;              ///< checks `recovered.entries` when they are used
  bool has_damaged_snapshot = false;  ///< recovery has used an older one
};

/// How far one pass of `log::scrub` has come. A pass begins with the default.
struct scrub_position {
  std::uint64_t sequence = 0;
  std::uint64_t offset = 0;
  std::uint64_t last = 0;  ///< the pass ends in this segment, at `last_end`
  std::uint64_t last_end = 0;
};

class log {
 public:
  /// Takes the directory's lock, creates or recovers. A torn tail is repaired: records after the
  /// last complete one that no sync vouched for are cut. Damage that is followed by durable records
  /// is refused.
  /// Errors: data_loss – damage in the middle, with file, offset and advice; failed_precondition –
  ///         locked, of another cluster, member or format, or of a cluster with other members;
  ///         resource_exhausted – disk full.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<log>> open(
      file_system& files, const log_options& options, opened_log& found);

  log() = default;
  log(const log&) = delete;
  log& operator=(const log&) = delete;
  virtual ~log() = default;

  /// Writes the batches in order and makes them durable together.
  /// Requires: entries of each batch contiguous, starting at most one after the last.
  /// Ensures:  on ok, all of it survives a power cut (level disk).
  /// A directory of format 1 is upgraded to format 2 before a configuration is written, so that
  /// programs that know only format 1 refuse it.
  /// Errors:   nothing is promised; stop the node, do not retry. Every later call fails too.
  /// Cost:     one write and one sync, whatever the number of batches and entries.
  [[nodiscard]] virtual absl::Status append(absl::Span<const save_batch> batches) = 0;

  /// Makes sure that the disk has room for these batches; frees the reserve if need be. For the
  /// appending thread. Errors: resource_exhausted – it has none, and the log stays usable;
  /// not_found – the directory was deleted, moved or replaced, so that no start would find the
  /// batches. The log is usable again if it comes back. Others as `append`.
  [[nodiscard]] virtual absl::Status make_room_for(absl::Span<const save_batch> /*batches*/) {
    return absl::OkStatus();
  }
  /// Whether the last call of `make_room_for` found no room. May be called at any time.
  [[nodiscard]] virtual bool lacks_room() const { return false; }

  /// Entries from `from` on, about `bytes_max` bytes of data, at least one if there is one.
  /// May be called while another thread is in `append`. Errors: see `damaged_segment`.
  [[nodiscard]] virtual absl::StatusOr<std::vector<entry>> read(
      index_t from, std::size_t bytes_max) = 0;

  /// Removes the files whose entries are all at or before `upto`. Both `upto` and `newest` must
  /// have a durable snapshot. Nothing happens as long as the log does not durably hold that entry.
  /// May be called while another thread is in `append`.
  /// Errors: the log stays usable.
  [[nodiscard]] virtual absl::Status cut(entry_id upto, entry_id newest) = 0;

  /// Writes a batch that only repeats the hard state, so that recovery can tell damage of the batch
  /// before it from a torn write. Does nothing after a seal, or on a full disk. For the appending
  /// thread. Errors: as `append`.
  [[nodiscard]] virtual absl::Status seal() = 0;

  /// Reads about `bytes` bytes of records from the media, and checks them. Returns how many it has
  /// read; 0: the pass is complete. May be called while another thread is in `append`.
  /// Errors: see `damaged_segment`. The pass goes on with the next segment.
  [[nodiscard]] virtual absl::StatusOr<std::uint64_t> scrub(
      scrub_position& at, std::size_t bytes) = 0;
  /// Writes the file `identity` again if it is damaged, or else the next segment that it counts if
  /// that is missing. Then says what was wrong. May be called at any time.
  /// Errors: not_found – the directory was deleted or replaced.
  [[nodiscard]] virtual absl::StatusOr<std::string> repair_identity() = 0;
  /// Makes sure that appends go to a later segment. Returns the entry up to which the log must be
  /// cut to remove this one, or nothing if it is gone. For the appending thread.
  /// Errors: resource_exhausted – the log stays usable; others as `append`.
  [[nodiscard]] virtual absl::StatusOr<std::optional<index_t>> leave_segment(
      std::uint64_t sequence) = 0;

  /// The approximate size of the log's files. May be called at any time.
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;

  /// Fills the next segment ahead if it is not there yet, so that `append` never has to wait for
  /// it. May be called while another thread is in `append`. Errors: resource_exhausted and others;
  /// the log stays usable until its current segment is full.
  [[nodiscard]] virtual absl::Status prepare() = 0;
};

/// What `atomix log verify` prints: reads everything, repairs nothing, takes no lock.
/// Errors: as `log::open`, and data_loss for a torn tail too.
[[nodiscard]] absl::StatusOr<std::string> verify_log(
    file_system& files, const std::string& directory);

}  // namespace atomix::raft
