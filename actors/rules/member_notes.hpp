// SPDX-License-Identifier: Apache-2.0
/// \file What a member has learned about its own data directory, in small files beside the log. The
/// format is in docs/log_format.md.
#pragma once

#include "actors/base/world.hpp"

#include "raft/storage/file_system.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

enum class note : std::uint8_t {
  renewed,           ///< the UUID that the member uses instead of its directory's
  former_addresses,  ///< recorded addresses that may belong to the original of a copy
  duplicate,         ///< the UUID of the real cluster, beside which this one was founded by mistake
  copy,              ///< the UUID of the cluster in which the original of this directory runs
  reserve,           ///< the index of a committed configuration in which this member is a reserve
  wrong_state,       ///< how this member's state differs from that of a majority
  cluster,           ///< see `cluster_note`
};

using note_values = std::set<std::string>;

/// The notes of one data directory. A note that is left from an earlier directory does not count.
/// Thread-safe. Copies share what they have read and written.
class member_notes {
 public:
  member_notes() = default;
  member_notes(raft::file_system& files, std::string directory, std::string uuid);

  [[nodiscard]] static const char* file_name_of(note which);
  [[nodiscard]] static bool is_note(const std::string& file_name);
  /// Returns the UUID in a note; empty if the note is missing or damaged.
  [[nodiscard]] static std::string owner_of(
      raft::file_system& files, const std::string& directory, note which);

  [[nodiscard]] std::string path_of(note which) const;
  /// Reads a note, and blocks meanwhile. The result is empty if there is no such note.
  /// Errors: data_loss – the file is damaged.
  [[nodiscard]] absl::StatusOr<note_values> read(note which) const;
  /// Writes a note, and blocks meanwhile.
  /// Ensures: the write is atomic across a power cut.
  /// Requires: no line breaks in `values`.
  [[nodiscard]] absl::Status write(note which, const note_values& values) const;
  /// Like `write`, but on the disk worker. `done` runs on the actors' thread.
  void write_later(
      disk_worker& disk,
      note which,
      note_values values,
      std::function<void(const absl::Status&)> done) const;
  /// Writes the damaged ones among the notes that were read or written again, and blocks meanwhile.
  /// Returns what was wrong with each.
  [[nodiscard]] std::vector<std::string> repair() const;

 private:
  struct memory {
    std::mutex mutex;  // also held while a file is used
    std::map<note, note_values> values;
  };

  [[nodiscard]] absl::StatusOr<note_values> read_file(note which) const;
  [[nodiscard]] absl::Status write_file(note which, const note_values& values) const;

  std::shared_ptr<memory> known_ = std::make_shared<memory>();
  raft::file_system* files_ = nullptr;
  std::string directory_;
  std::string uuid_;
};

}  // namespace atomix::actors
