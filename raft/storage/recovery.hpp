// SPDX-License-Identifier: Apache-2.0
/// \file Reads a write-ahead log back: what is good, what was torn by a power cut, what is damaged.
///
/// Each append is one batch, written at once and synced before the next begins. So only the last
/// batch may be incomplete, in any of its pages. A bad record that is followed by a record of a
/// *later* batch had been synced: that is damage, and damage is refused, not repaired.
#pragma once

#include "raft/core/entry.hpp"
#include "raft/storage/file_system.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace atomix::raft {

/// Where an entry's record starts.
struct entry_location {
  std::uint32_t sequence = 0;
  std::uint32_t offset = 0;
};

/// The locations of a log's entries after `start`.
class entry_index {
 public:
  entry_index() = default;
  explicit entry_index(index_t start) : start_(start) {}

  [[nodiscard]] index_t start() const { return start_; }
  [[nodiscard]] index_t last() const { return index_t{start_.value() + places_.size()}; }
  /// Requires: `start() < index <= last()`.
  [[nodiscard]] const entry_location& at(index_t index) const {
    return places_[static_cast<std::size_t>(index.value() - start_.value() - 1)];
  }
  /// Records the location of entry `index`. Forgets the entries from `index` on that it replaces,
  /// and returns whether there were any.
  /// Requires: `start() < index <= last() + 1`.
  bool place(index_t index, entry_location where) {
    const auto before = static_cast<std::size_t>(index.value() - start_.value() - 1);
    const bool replaces = before < places_.size();
    places_.resize(before);
    places_.push_back(where);
    return replaces;
  }
  /// Forgets the entries up to `start`. Requires: `start() <= start <= last()`.
  void begin_behind(index_t start) {
    const auto gone = static_cast<std::ptrdiff_t>(start.value() - start_.value());
    places_.erase(places_.begin(), places_.begin() + gone);
    start_ = start;
  }

 private:
  index_t start_;
  std::deque<entry_location> places_;  // growing it never copies what is there
};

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

/// Returns the last segment among `names` from `first` on, or 0 if there is none.
/// Errors: data_loss – one is missing in between.
[[nodiscard]] absl::StatusOr<std::uint64_t> last_segment(
    const std::string& directory, const std::vector<std::string>& names, std::uint64_t first = 1);

/// Returns a data_loss error that says what is wrong, and the only safe remedy.
[[nodiscard]] absl::Status damaged(const std::string& what);

}  // namespace atomix::raft
