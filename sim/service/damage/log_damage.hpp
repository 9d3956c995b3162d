// SPDX-License-Identifier: Apache-2.0
/// \file Damage to a log, and what a replica would recover from a disk. Only parts that later
/// records prove durable are damaged: there the log must notice, and its replica must refuse to
/// start. Damage at the very end of a log looks like a write that never happened.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log/recovery.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

enum class damage_kind : std::uint8_t {
  flipped_bit,
  stray_write,  ///< a write goes to the wrong sector
  bad_sector,   ///< a sector cannot be read
};

class damage {
 public:
  /// Damages the log. Returns nothing if it is too short, or already unreadable.
  [[nodiscard]] static std::optional<damage> inflict(disk& media, damage_kind kind, prng chance);
  /// Whether the log no longer needs the damaged file, because a snapshot covers it.
  [[nodiscard]] bool is_gone(const disk& media) const;
  /// Undoes the damage. It also works on a copy of the disk.
  void mend(disk& media) const;
  /// False if the bytes are only unreadable.
  [[nodiscard]] bool alters_bytes() const { return !pieces_.empty(); }
  /// A description, such as "a bit of /data/00000001.log at offset 311 is flipped".
  [[nodiscard]] const std::string& words() const { return words_; }

 private:
  struct piece {
    std::uint64_t offset = 0;
    std::string before;
  };
  damage(std::string path, std::vector<piece> pieces, std::string words)
      : path_(std::move(path)), pieces_(std::move(pieces)), words_(std::move(words)) {}

  std::string path_;
  std::vector<piece> pieces_;  // the pieces that hold other bytes now
  std::string words_;
};

inline constexpr const char* data_directory = "/data";  ///< of each replica, on its own disk

/// Returns what the next process would recover if `harm` were undone; `harm` may be null.
/// Errors: those of `raft::scan_log`.
[[nodiscard]] absl::StatusOr<raft::scanned_log> recover_copy(const disk& d, const damage* harm);

}  // namespace atomix::sim
