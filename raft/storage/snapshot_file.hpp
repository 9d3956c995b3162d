// SPDX-License-Identifier: Apache-2.0
/// \file Snapshots as files: the state that the log led to, in place of all entries up to one.
/// Format: docs/log_format.md. What the state is made of is up to the caller.
///
///     snapshot = "ATOMIXSN" version:4 zero:4, blocks
///     block    = crc:4 size:4 codec:1 last:1 zero:6, data
///
/// The data of all blocks are parts, each with its size (8 bytes) in front; the first one says
/// which entry the snapshot stands for. Checksums go on from that of the block before.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::raft {

/// Of the snapshot that stands for everything up to `index`.
[[nodiscard]] std::string snapshot_name(index_t index);
/// The snapshots among the names of files, the latest first.
[[nodiscard]] std::vector<index_t> snapshots_among(const std::vector<std::string>& names);

/// etcdctl saves only files that end with a SHA-256 at a multiple of 512 bytes. So a snapshot of
/// `size` bytes may be followed by these bytes, and by such a hash.
[[nodiscard]] inline std::string padding_for_etcdctl(std::uint64_t size) {
  constexpr std::uint64_t unit = 512;
  std::string zeros((unit - (size % unit)) % unit, '\0');
  return zeros;
}

class snapshot_writer {
 public:
  /// Replaces what is there.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<snapshot_writer>> create(
      file_system& files, const std::string& path, const log_start& start, bool durable);

  [[nodiscard]] absl::Status add(std::string_view part);
  /// The same for one of `size` bytes, which then follow piece by piece.
  [[nodiscard]] absl::Status begin_part(std::uint64_t size);
  [[nodiscard]] absl::Status append(std::string_view piece);
  /// The last call. Ensures: all of it is on the media, if it is to be durable. Its name is not.
  [[nodiscard]] absl::Status finish();
  /// So far.
  [[nodiscard]] std::uint64_t bytes() const { return position_; }

 private:
  snapshot_writer(std::unique_ptr<file> target, bool durable);
  [[nodiscard]] absl::Status write_block(bool is_last);
  [[nodiscard]] absl::Status sync();

  const std::unique_ptr<file> target_;
  const bool durable_;
  std::string block_;  // with room for its header
  std::uint32_t crc_ = 0;
  std::uint64_t position_ = 0;
  std::uint64_t synced_ = 0;
};

class snapshot_reader {
 public:
  /// Errors: not_found; data_loss – damaged, with the place; failed_precondition – of a newer
  /// program.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<snapshot_reader>> open(
      file_system& files, const std::string& path);

  [[nodiscard]] const log_start& start() const { return start_; }
  /// None: there are no more, and all of the file was as it was written.
  [[nodiscard]] absl::StatusOr<std::optional<std::string>> next();
  /// The same without a copy of the whole part: false if there are no more. Its data follow from
  /// `piece`. Requires: the part before was read to its end.
  [[nodiscard]] absl::StatusOr<bool> begin_part();
  /// Empty at the end of the part. Valid until the next call.
  [[nodiscard]] absl::StatusOr<std::string_view> piece();
  [[nodiscard]] const std::string& path() const { return path_; }
  /// Of the file.
  [[nodiscard]] std::uint64_t bytes() const { return size_; }

 private:
  snapshot_reader(std::unique_ptr<file> source, std::string path, std::uint64_t size);
  [[nodiscard]] absl::Status read_start();
  [[nodiscard]] absl::StatusOr<std::string> rest_of_part();
  [[nodiscard]] absl::Status read_block();
  [[nodiscard]] absl::Status check_trailer() const;
  [[nodiscard]] absl::Status damaged_here(const char* what) const;

  const std::unique_ptr<file> source_;
  const std::string path_;
  const std::uint64_t size_;
  log_start start_;
  std::string block_;
  std::size_t used_ = 0;    // of the block
  std::uint64_t left_ = 0;  // of the part
  bool is_last_ = false;    // nothing follows the block
  std::uint32_t crc_ = 0;
  std::uint64_t position_ = 0;
};

struct snapshot_facts {
  log_start start;
  std::uint64_t bytes = 0;
};
/// Reads all of it. Errors: those of `snapshot_reader`.
[[nodiscard]] absl::StatusOr<snapshot_facts> check_snapshot(
    file_system& files, const std::string& path);

}  // namespace atomix::raft
