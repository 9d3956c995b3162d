// SPDX-License-Identifier: Apache-2.0
/// \file The part of a run in which no fault is active, so that everything must make progress.
#pragma once

#include "sim/world/network/network.hpp"

#include <algorithm>

namespace atomix::sim {

/// The time that a cluster gets to elect a leader, and its clients to find it.
inline constexpr sim_duration time_to_find_back = 5 * second;
/// The time that replicas may need to notice a dead connection, and to dial again. If it is idle,
/// only the kernel's keep-alive finds out.
inline constexpr sim_duration time_to_miss_others =
    keep_alive_idle + keep_alive_timeout + 2 * second;

/// From `begin` on there are no faults, and all hosts have had time to reconnect. Later a minority
/// may be struck permanently; the others must then go on after `time_to_find_back`.
struct fault_free_window {
  sim_time begin = 0;
  sim_time end = 0;              ///< if it is not after `begin`, there is no window
  sim_time blow = ~sim_time{0};  ///< when the minority is struck
  sim_duration added_delay = 0;  ///< what distance may add to a call
  bool reorders_frames = false;  ///< within a connection, which TCP never does
  /// One bit for each client that sends its reads to a member of its choice.
  std::uint64_t member_readers = 0;
  sim_duration time_to_make_room = 0;  ///< how long a command may wait for room on small disks

  /// Whether `t` is in the window, before the minority is struck.
  [[nodiscard]] bool holds_at(sim_time t) const { return begin < t && t < std::min(blow, end); }
  /// Whether a wait from `since` to `until` lasted longer than `limit` without a fault as its
  /// excuse.
  [[nodiscard]] bool is_too_long(sim_time since, sim_time until, sim_duration limit) const {
    const auto within = [&](sim_time from, sim_time to) {
      return std::min(until, to) > std::max(since, from) + limit;
    };
    return within(begin, std::min(blow, end)) || (blow < end && within(found_back(), end));
  }
  /// When the hosts that were not struck must have recovered. Requires: `blow` is set.
  [[nodiscard]] sim_time found_back() const { return std::max(begin, blow + time_to_find_back); }
};

}  // namespace atomix::sim
