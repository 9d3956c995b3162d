// SPDX-License-Identifier: Apache-2.0
/// \file How much more data a member can take, and what it must do to make room. Pure.
///
/// Only a snapshot shows the size of the state. Until the next one, each byte of the log is assumed
/// to add a byte to it. So it takes two on the disk, which must always hold the next snapshot.
#pragma once

#include "raft/core/entry.hpp"

#include <cstdint>
#include <limits>

namespace atomix::actors {

/// Among the limits of a configuration.
inline constexpr const char* quota_limit = "quota_bytes";
inline constexpr std::uint64_t quota_bytes_min = 64U << 10U;

/// 0: none.
[[nodiscard]] std::uint64_t quota_of(const raft::configuration& c);

struct data_room {
  static constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max() / 2;

  std::uint64_t bytes = unlimited;  ///< of entries that add data
  bool may_grow = false;            ///< soon: commands that do not fit should wait
};

struct space_facts {
  std::uint64_t free_bytes = data_room::unlimited;
  std::uint64_t margin_bytes = 0;    ///< the log fills so much ahead
  std::uint64_t quota_bytes = 0;     ///< 0: none
  std::uint64_t snapshot_bytes = 0;  ///< of the newest one
  std::uint64_t grown_bytes = 0;     ///< of the log, since then
};

struct space_verdict {
  data_room on_disk;
  data_room in_quota;
  /// The older snapshot, and the log before the newest one, must go.
  bool is_disk_short = false;
  /// The log has used up much of the room. A snapshot may win that back.
  bool needs_snapshot = false;
  /// A snapshot after deletions could give noticeably more room.
  bool is_nearly_full = false;
};

[[nodiscard]] space_verdict judge_space(const space_facts& now);

}  // namespace atomix::actors
