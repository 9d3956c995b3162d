// SPDX-License-Identifier: Apache-2.0
/// \file Damage of any byte of any file in a data directory, and what a replica can know of it.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log/recovery.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace atomix::sim {

enum class corruption_place : std::uint8_t {
  any_file,
  recovered_entry,  ///< the data of an entry that no snapshot covers
  last_record,      ///< the last batch that is no seal
  newest_snapshot,
};

/// Reads the log as the running replica sees it. Returns nothing if that fails.
[[nodiscard]] std::optional<raft::scanned_log> scan_cache(
    const disk& media, disk::with_corruption keeps);
/// Describes a file that the replica needs, and that is damaged or missing. Empty: there is none.
[[nodiscard]] std::string damage_in_cache(const disk& media);

/// Flips a bit, or garbles a sector. Returns a description; empty if there is no such place.
/// Of recovered entries, it takes one that follows `after`.
[[nodiscard]] std::string corrupt_file(
    disk& media, corruption_place where, prng& rng, index_t after = {});

/// Whether a file that the replica needs has a damaged byte that it would use.
[[nodiscard]] bool has_harmful_corruption(const disk& media);

/// What the next start does about damage at the end of the log.
enum class corruption_at_end : std::uint8_t {
  none,             ///< it loses nothing without noticing
  unsealed,         ///< it takes damage of a batch without a seal for a torn write
  seal_is_damaged,  ///< the same, because the seal is damaged too
  seal_is_ignored,  ///< it loses a batch although an intact seal follows
};
/// Finds that out, and undoes such damage.
[[nodiscard]] corruption_at_end undo_corruption_at_end(disk& media);

}  // namespace atomix::sim
