// SPDX-License-Identifier: Apache-2.0
/// \file For how long each member has taken no entries, as the leader sees it. A member with a full
/// or hanging disk still answers heartbeats. Pure.
#pragma once

#include "raft/core/core.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace atomix::actors {

/// A member stalls while it lacks a committed entry and its log does not grow. Time counts only
/// while the cluster commits or is idle, so trouble that hits a majority is held against no member.
class stalled_members {
 public:
  struct sample {
    std::uint64_t now_ms = 0;  ///< by a monotonic clock
    raft::status leader;
    std::map<node_id, raft::peer_status> followers;
  };

  /// A pause of `election_timeout_ms` between two looks, or two commits, does not count.
  stalled_members(std::uint64_t election_timeout_ms, std::uint64_t replace_after_ms)
      : pause_ms_(election_timeout_ms), too_long_ms_(replace_after_ms) {}

  /// Call it at each heartbeat. Returns the members that have just stalled for too long.
  std::vector<node_id> look(const sample& now, const raft::configuration& c);
  /// This member does not lead, or does not balance.
  void forget_all() { members_.clear(); }

  /// For an election timeout or more.
  [[nodiscard]] bool is_stalled(node_id member) const { return stalled_ms(member) >= pause_ms_; }
  /// A reserve keeps the answer that it had when it last got entries.
  [[nodiscard]] bool is_stalled_too_long(node_id member) const {
    return is_stalled(member) && stalled_ms(member) >= too_long_ms_;
  }

 private:
  struct record {
    index_t match;
    std::uint64_t stalled_ms = 0;
    bool was_waiting = false;  // for a committed entry, at the last look
  };

  [[nodiscard]] std::uint64_t stalled_ms(node_id member) const;

  std::uint64_t pause_ms_;
  std::uint64_t too_long_ms_;
  std::map<node_id, record> members_;  // of `term_`
  term_t term_;
  index_t commit_;
  std::uint64_t looked_ms_ = 0;
};

}  // namespace atomix::actors
