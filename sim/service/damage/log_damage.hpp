// SPDX-License-Identifier: Apache-2.0
/// \file Damage to a log, and what a replica would recover from a disk. Only parts that later
/// records prove durable are damaged: there the log must notice. Damage
/// at the very end of a log looks like a write that never happened.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log/recovery.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <optional>
#include <string>

namespace atomix::sim {

enum class damage_kind : std::uint8_t {
  flipped_bit,
  stray_write,  ///< a write goes to the wrong sector
  bad_sector,   ///< a sector cannot be read
};

/// Only an unreadable sector can be temporary.
enum class permanence : std::uint8_t { temporary, permanent };

struct log_damage {
  std::string path;   ///< of the segment
  std::string words;  ///< such as "a bit of /data/00000001.log at offset 311 is flipped"
};

/// Damages the log. A copy of the media stays intact, for the checks. Returns nothing if the log is
/// too short.
[[nodiscard]] std::optional<log_damage> damage_log(disk& media, damage_kind kind, prng rng);

inline constexpr const char* data_directory = "/data";  ///< of each replica, on its own disk

/// Returns what the next process would recover, if the disk had no corruption and no unreadable
/// sector. Errors: those of `raft::scan_log`.
[[nodiscard]] absl::StatusOr<raft::scanned_log> recover_copy(const disk& d);

}  // namespace atomix::sim
