// SPDX-License-Identifier: Apache-2.0
/// \file Reads a write-ahead log back: what is good, what was torn by a power cut, what is damaged.
///
/// Each append is one batch, written at once and synced before the next begins. So only the last
/// batch may be incomplete, in any of its pages. A bad record that is followed by a record of a
/// *later* batch had been synced: that is damage, and recovery refuses it. A *seal* is a batch that
/// only repeats the hard state, and so proves that the batch before it was synced.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/damage.hpp"
#include "raft/storage/file_system.hpp"
#include "raft/storage/log/entry_index.hpp"
#include "raft/storage/log/mapped_entries.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::raft {

/// Bytes [begin, end) of a segment.
struct byte_range {
  std::uint64_t sequence = 0;
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

/// What to read of a log.
struct scan_range {
  std::uint64_t first = 1;  ///< the first segment; a snapshot covers those before it
  std::uint64_t last = 1;   ///< the last segment
  log_start snapshot;       ///< covers the entries that the log may lack; {0, 0}: no snapshot
  entry_id earlier;         ///< the last entry of an older snapshot, if there is one
  /// Damage is no error. The log is read up to it, or past it if the snapshot covers it or it holds
  /// no entry.
  bool ends_at_damage = false;
};

struct scanned_log {
  recovered_state recovered;
  /// The snapshot covers more than the log holds, or ends at a different entry, so the log must
  /// restart after it.
  bool is_outdated = false;
  entry_index index;
  std::uint64_t next_batch = 1;
  std::uint64_t current = 1;   ///< the segment in which appends continue
  std::uint64_t position = 0;  ///< the offset for the next append; 0: the segment has no header yet
  std::uint64_t last_file = 1;  ///< segments after `current` hold nothing
  std::optional<byte_range> last_batch;
  bool is_sealed = true;                        ///< the last batch is a seal, or there is none
  std::map<std::uint64_t, std::uint64_t> ends;  ///< of the records of each segment
  mapped_entries mapped;                        ///< the checksums of `recovered.entries`
  std::string damage;            ///< with `ends_at_damage`: what is damaged; empty: nothing
  std::vector<byte_range> torn;  ///< after the last complete batch; to be overwritten with zeros
};

/// Reads the log, and changes nothing.
/// Errors: data_loss – damage, with file, offset and advice; failed_precondition – newer format.
[[nodiscard]] absl::StatusOr<scanned_log> scan_log(
    file_system& files,
    const std::string& directory,
    const std::string& uuid,
    const scan_range& range);

/// Makes what `scan_log` found true on the media too: cuts torn tails and writes the last batch
/// again. (Read from the page cache it may not be durable yet, and after a failed sync of an
/// earlier process another sync alone would not make it so.) It is safe to interrupt and repeat.
[[nodiscard]] absl::Status settle_log(
    file_system& files, const std::string& directory, const scanned_log& scanned, bool durable);

struct found_record {
  std::uint64_t offset = 0;
  std::uint64_t batch = 0;
};
/// Searches a segment for the first intact record header from `offset` on.
[[nodiscard]] std::optional<found_record> next_record(
    file& segment, std::uint32_t salt, std::uint64_t offset);

/// Derives a damaged header from the records of its segment. `first_index` is that of the first
/// entry, or none; the hard state is missing. Returns nothing if no record is intact.
[[nodiscard]] std::optional<segment_header> header_from_records(
    file& segment, const std::string& uuid, std::uint64_t sequence);

/// Returns the last segment among `names` from `first` on, or 0 if there is none.
/// Errors: data_loss – one is missing in between.
[[nodiscard]] absl::StatusOr<std::uint64_t> last_segment(
    const std::string& directory, const std::vector<std::string>& names, std::uint64_t first = 1);

}  // namespace atomix::raft
