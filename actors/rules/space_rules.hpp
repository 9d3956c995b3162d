// SPDX-License-Identifier: Apache-2.0
/// \file How much more data a member can take, and what it must do to make room. Pure.
///
/// Only a snapshot shows the size of the state. Until the next one, each byte of the log is assumed
/// to add a byte to it. So it takes two bytes on the disk, which must always hold the next
/// snapshot. Data never takes the last of the room: entries that cannot be refused go on, and the
/// log grows while a snapshot is written.
#pragma once

#include "raft/core/entry.hpp"

#include <cstdint>
#include <limits>

namespace atomix::actors {

/// The name of the quota among the limits of a configuration.
inline constexpr const char* quota_limit = "quota_bytes";
inline constexpr std::uint64_t quota_bytes_min = 64U << 10U;

/// Returns the quota in bytes; 0 if there is none.
[[nodiscard]] std::uint64_t quota_of(const raft::configuration& c);

struct data_room {
  static constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max() / 2;

  std::uint64_t bytes = unlimited;  ///< how many bytes of entries that add data still fit
  bool may_grow = false;  ///< there may be more room soon, so commands that do not fit should wait
};

/// The room in the quota, and what it was measured against.
struct quota_room {
  data_room room = {};
  std::uint64_t quota_bytes = 0;
  std::uint64_t bytes_applied = 0;  ///< log bytes that the member had applied since startup
};

struct space_facts {
  std::uint64_t free_bytes = data_room::unlimited;
  std::uint64_t margin_bytes = 0;    ///< how far ahead the log is preallocated
  std::uint64_t quota_bytes = 0;     ///< 0: none
  std::uint64_t snapshot_bytes = 0;  ///< the size of the newest snapshot
  std::uint64_t grown_bytes = 0;     ///< how much the log has grown since that snapshot
  std::uint64_t resources = 0;       ///< how many there are now
  std::uint64_t reserve_bytes = 0;   ///< the size that the file `reserve` should have
  std::uint64_t reserved_bytes = 0;  ///< the size that it has
  std::uint64_t unfit_bytes = 0;     ///< the size of a snapshot that did not fit; 0: none

  /// What counts against the quota, without the growth since the newest snapshot.
  [[nodiscard]] std::uint64_t counted_bytes() const;
};

struct space_verdict {
  data_room on_disk;
  data_room in_quota;
  /// The older snapshot, and the log before the newest one, must be deleted.
  bool is_disk_short = false;
  /// The log has used up much of the room. A snapshot may win that back.
  bool needs_snapshot = false;
  /// A snapshot after deletions could give noticeably more room.
  bool is_nearly_full = false;
};

[[nodiscard]] space_verdict judge_space(const space_facts& now);

enum class reserve_step : std::uint8_t { none, create, release };

/// The reserve is released when the disk is full, and for a snapshot that may need its room. At
/// all other times it exists, because another program may fill the disk.
[[nodiscard]] reserve_step judge_reserve(const space_facts& now, bool writes_snapshot);

}  // namespace atomix::actors
