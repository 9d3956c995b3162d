// SPDX-License-Identifier: Apache-2.0
/// \file The interface to durable storage. The real one is POSIX, the simulator's is in memory and
/// forgets what was not synced. Calls block: they are made by a disk worker, never by an actor.
#pragma once

#include "raft/base/shared_bytes.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::raft {

/// An open file. Used by one thread at a time.
class file {
 public:
  file() = default;
  file(const file&) = delete;
  file& operator=(const file&) = delete;
  virtual ~file() = default;

  /// Writes all of `data` at `offset`, growing the file as needed. Nothing is durable before
  /// `sync`.
  [[nodiscard]] virtual absl::Status write(std::uint64_t offset, std::string_view data) = 0;
  /// Reads up to `size` bytes; fewer only at the end of the file.
  [[nodiscard]] virtual absl::StatusOr<std::string> read(
      std::uint64_t offset, std::size_t size) = 0;
  /// Makes all earlier writes, and the file's size, survive a power cut.
  /// Errors: nothing is promised and nothing may be retried: after a failed fsync the page cache
  /// lies (Rebello et al., ATC 2020).
  [[nodiscard]] virtual absl::Status sync() = 0;
  /// Cuts the file to `size` bytes. The change is durable only after `sync`.
  [[nodiscard]] virtual absl::Status truncate(std::uint64_t size) = 0;
  /// The length in bytes, including writes that are not synced yet.
  [[nodiscard]] virtual absl::StatusOr<std::uint64_t> size() = 0;
  /// Reserves `bytes` of disk space for an empty file. The content is undefined.
  [[nodiscard]] virtual absl::Status allocate(std::uint64_t bytes) {
    return write(0, std::string(bytes, '\0'));
  }
  /// Reads `size` bytes at `offset`. Unlike with `read`, the result may map the file instead of
  /// copying it.
  /// Requires: the bytes that are used do not change while the result lives, and the file is not
  ///           truncated: see `mapped_entries`. The file may be removed.
  [[nodiscard]] virtual absl::StatusOr<shared_bytes> read_shared(
      std::uint64_t offset, std::size_t size) {
    auto copy = read(offset, size);
    if (!copy.ok()) return copy.status();
    return shared_bytes{*std::move(copy)};
  }
  /// Makes later reads come from the media and not from a cache, where the system allows that.
  /// Requires: this object is not written to afterwards.
  virtual void bypass_cache() {}
};

/// Whether `file_system::open` expects the file or creates it.
enum class open_mode : std::uint8_t {
  existing,  ///< read and write; not_found if absent
  create,    ///< read and write; already_exists if present
};

/// Keeps a data directory to one process; released on destruction.
class directory_lock {
 public:
  directory_lock() = default;
  directory_lock(const directory_lock&) = delete;
  directory_lock& operator=(const directory_lock&) = delete;
  virtual ~directory_lock() = default;
};

/// The result of `file_system::space`.
struct disk_space {
  std::uint64_t free_bytes = 0;   ///< for this process
  std::uint64_t total_bytes = 0;  ///< the capacity of the disk
};

/// Tells a file or directory from another one that takes its name.
struct file_id {
  std::uint64_t device = 0;  ///< the file system that holds it
  std::uint64_t inode = 0;   ///< its number there
  /// Compares both fields.
  friend bool operator==(const file_id&, const file_id&) = default;
};

/// Paths are plain strings with '/'. A created, renamed or removed name, of a file or of a
/// directory, survives a power cut only after `sync_directory` of the directory that holds the
/// name. Errors name the path and the cause.
class file_system {
 public:
  file_system() = default;
  file_system(const file_system&) = delete;
  file_system& operator=(const file_system&) = delete;
  virtual ~file_system() = default;

  /// Opens a file for reading and writing. It closes with the result. Errors: see `open_mode`.
  [[nodiscard]] virtual absl::StatusOr<std::unique_ptr<file>> open(
      const std::string& path, open_mode mode) = 0;
  /// Renames a file or a directory atomically. A file or an empty directory at `to` is replaced.
  [[nodiscard]] virtual absl::Status rename(const std::string& from, const std::string& to) = 0;
  /// Deletes a name of a file. The change is durable only after `sync_directory`. A file that is
  /// open stays usable.
  [[nodiscard]] virtual absl::Status remove(const std::string& path) = 0;
  /// Names (not paths) in `directory`, sorted.
  [[nodiscard]] virtual absl::StatusOr<std::vector<std::string>> list(
      const std::string& directory) = 0;
  /// Creates `directory` and its parents; ok if it exists. A new directory is durable only after
  /// `sync_directory` of its parent.
  [[nodiscard]] virtual absl::Status make_directory(const std::string& directory) = 0;
  /// Makes all earlier changes of names in `directory` survive a power cut.
  [[nodiscard]] virtual absl::Status sync_directory(const std::string& directory) = 0;
  /// Returns the free and total space of the disk that holds `directory`, or nothing if unknown.
  [[nodiscard]] virtual std::optional<disk_space> space(const std::string& /*directory*/) {
    return std::nullopt;
  }
  /// Returns which file or directory has this name now.
  /// Errors: not_found – there is none; unimplemented – this file system cannot tell.
  [[nodiscard]] virtual absl::StatusOr<file_id> identify(const std::string& /*path*/) {
    return absl::Status{absl::StatusCode::kUnimplemented, ""};
  }
  /// Takes the directory's lock without waiting.
  /// Errors: failed_precondition, naming the holder's process if known.
  [[nodiscard]] virtual absl::StatusOr<std::unique_ptr<directory_lock>> lock(
      const std::string& directory) = 0;
  /// Gives the file at `existing` the further name `added`: a hard link.
  /// Errors: already_exists if `added` is taken.
  [[nodiscard]] virtual absl::Status link(
      const std::string& /*existing*/, const std::string& added) {
    return absl::UnimplementedError("Cannot create " + added + ": this file system has no links.");
  }
  /// Deletes an empty directory.
  [[nodiscard]] virtual absl::Status remove_directory(const std::string& directory) {
    return absl::UnimplementedError(
        "This file system cannot remove the directory " + directory + ".");
  }
};

}  // namespace atomix::raft
