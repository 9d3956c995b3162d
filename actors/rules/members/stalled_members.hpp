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

  /// A gap of `election_timeout_ms` between two calls of `look`, or between two commits, does not
  /// count as stalled time.
  stalled_members(std::uint64_t election_timeout_ms, std::uint64_t replace_after_ms)
      : pause_ms_(election_timeout_ms), too_long_ms_(replace_after_ms) {}

  /// Call it at each heartbeat. Returns the members that have just stalled for too long.
  std::vector<node_id> look(const sample& now, const raft::configuration& c);
  /// Forgets all stalls. Call it when this member does not lead, or does not balance.
  void forget_all() { members_.clear(); }

  /// Whether the member has stalled for an election timeout or more.
  [[nodiscard]] bool is_stalled(node_id member) const { return stalled_ms(member) >= pause_ms_; }
  /// Whether the member has stalled for `replace_after_ms`. For a reserve, the result stays as it
  /// was when it last got entries.
  [[nodiscard]] bool is_stalled_too_long(node_id member) const {
    return is_stalled(member) && stalled_ms(member) >= too_long_ms_;
  }
  /// Whether the member was a reserve at the last `look`. Then it has had no entries to take.
  [[nodiscard]] bool was_reserve(node_id member) const {
    const auto found = members_.find(member);
    return found != members_.end() && found->second.was_reserve;
  }

 private:
  struct record {
    index_t match;
    std::uint64_t stalled_ms = 0;
    bool was_waiting = false;  // it lacked a committed entry at the last `look`
    bool was_reserve = false;
  };

  [[nodiscard]] std::uint64_t stalled_ms(node_id member) const;

  std::uint64_t pause_ms_;
  std::uint64_t too_long_ms_;
  std::map<node_id, record> members_;  // valid for `term_`
  term_t term_;
  index_t commit_;
  std::uint64_t looked_ms_ = 0;
};

}  // namespace atomix::actors
