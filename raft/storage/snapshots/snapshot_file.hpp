// SPDX-License-Identifier: Apache-2.0
/// \file Snapshots as files: the state at one entry, which replaces all entries up to it. Format:
/// docs/log_format.md. What the state is made of is up to the caller.
///
///     snapshot = "ATOMIXSN" version:4 zero:4, blocks
///     block    = crc:4 size:4 codec:1 last:1 zero:6, data
///
/// The data of all blocks are parts, each with its size (8 bytes) in front; the first one says
/// which entry the snapshot ends at. Each checksum continues from that of the previous block.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"
#include "raft/storage/snapshots/open_part.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::raft {

/// The file name of the snapshot that covers everything up to `index`.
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
  /// Creates the file, replacing any that exists.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<snapshot_writer>> create(
      file_system& files, const std::string& path, const log_start& start, bool durable);

  [[nodiscard]] absl::Status add(std::string_view part);
  /// Begins a part of `size` bytes, which `append` then supplies piece by piece.
  [[nodiscard]] absl::Status begin_part(std::uint64_t size);
  /// Begins a part whose size is not known yet.
  [[nodiscard]] absl::Status begin_open_part();
  [[nodiscard]] absl::Status append(std::string_view piece);
  /// Takes one step to end the open part. Call it until `has_open_part` is false.
  [[nodiscard]] absl::Status end_open_part();
  [[nodiscard]] bool has_open_part() const { return open_.has_value(); }
  /// Completes the file; it must be the last call.
  /// Ensures: if `durable`, the content is synced, but not the file's name.
  [[nodiscard]] absl::Status finish();
  /// The bytes written so far.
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
  std::optional<open_part> open_;
};

enum class read_from : std::uint8_t { cache, media };

class snapshot_reader {
 public:
  /// Errors: not_found; data_loss – damaged, the message says where; failed_precondition – written
  ///         by a newer version.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<snapshot_reader>> open(
      file_system& files, const std::string& path, read_from source = read_from::cache);

  [[nodiscard]] const log_start& start() const { return start_; }
  /// Returns the next part, or nothing at the end of an intact file.
  [[nodiscard]] absl::StatusOr<std::optional<std::string>> next();
  /// Begins the next part without copying it; `piece` then returns its data. Returns false if there
  /// are no more.
  /// Requires: the previous part was read to its end.
  [[nodiscard]] absl::StatusOr<bool> begin_part();
  /// Returns the next piece of the part, valid until the next call. It is empty at the end of the
  /// part.
  [[nodiscard]] absl::StatusOr<std::string_view> piece();
  /// Reads on without using the data, and checks about `bytes` bytes. Returns false at the end.
  [[nodiscard]] absl::StatusOr<bool> skip(std::uint64_t bytes);
  [[nodiscard]] const std::string& path() const { return path_; }
  /// The size of the file.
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
  std::size_t used_ = 0;    // the bytes of the block that were consumed
  std::uint64_t left_ = 0;  // the bytes of the part that are left
  bool is_last_ = false;    // nothing follows the block
  std::uint32_t crc_ = 0;
  std::uint64_t position_ = 0;
};

struct snapshot_facts {
  log_start start;
  std::uint64_t bytes = 0;
};
/// Reads and verifies the whole file. Errors: those of `snapshot_reader`.
[[nodiscard]] absl::StatusOr<snapshot_facts> check_snapshot(
    file_system& files, const std::string& path);

}  // namespace atomix::raft
