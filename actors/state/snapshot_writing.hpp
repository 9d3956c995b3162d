// SPDX-License-Identifier: Apache-2.0
/// \file How an encoded state becomes a snapshot file. A large state comes in portions, so that
/// memory never holds all of it twice. replica_state.hpp lists the parts.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

/// A whole snapshot, or a portion of one.
struct encoded_snapshot {
  raft::log_start start;
  std::deque<std::vector<std::string>> parts;  ///< each part is a list of at least one piece
  std::string unsavable_type;       ///< not empty: there are no parts, as this type cannot be saved
  std::uint64_t bytes_applied = 0;  ///< of the log, since the replica started
  bool is_first = true;             ///< it replaces all earlier portions
  bool is_last = true;
  bool ends_within_part = false;  ///< the first part of the next portion continues the last one

  [[nodiscard]] std::uint64_t bytes() const;
  /// Adds the portion that follows this one.
  void append(encoded_snapshot next);
};

/// Writes a snapshot one MiB at a time, so that the log can use the disk in between.
class snapshot_writing {
 public:
  snapshot_writing(
      raft::file_system& files, std::string directory, encoded_snapshot first, bool durable)
      : files_(files),
        directory_(std::move(directory)),
        state_(std::move(first)),
        durable_(durable) {}

  /// Writes the next piece. Returns true once the snapshot is complete, durable and in place. After
  /// an error nothing has changed. Requires: it does not need a portion.
  [[nodiscard]] absl::StatusOr<bool> write_next();
  [[nodiscard]] bool needs_portion() const {
    return state_.parts.empty() && !state_.is_last && !is_ending_part_;
  }
  /// Requires: it needs a portion.
  void add(encoded_snapshot portion);
  /// Removes the unfinished file.
  void discard();

  [[nodiscard]] bool has_last_portion() const { return state_.is_last; }
  [[nodiscard]] std::uint64_t bytes_applied() const { return state_.bytes_applied; }
  [[nodiscard]] raft::entry_id last() const { return state_.start.id; }
  [[nodiscard]] std::uint64_t bytes() const { return writer_ ? writer_->bytes() : 0; }

 private:
  [[nodiscard]] std::string draft() const { return directory_ + "/taken.snapshot.new"; }
  /// Whether the next portion continues the part that is being written.
  [[nodiscard]] bool is_part_continued() const {
    return state_.parts.size() == 1 && state_.ends_within_part;
  }
  [[nodiscard]] absl::StatusOr<bool> write_some();
  [[nodiscard]] absl::Status begin_part();
  [[nodiscard]] absl::Status write_piece(std::size_t& budget);
  [[nodiscard]] absl::Status put_in_place();

  raft::file_system& files_;
  const std::string directory_;
  encoded_snapshot state_;  // without the parts that are written
  const bool durable_;
  std::unique_ptr<raft::snapshot_writer> writer_;
  std::size_t piece_ = 0;        // the next piece of the first part
  std::size_t offset_ = 0;       // the position in that piece
  bool is_ending_part_ = false;  // an open part has all its data, and gets its size
};

}  // namespace atomix::actors
