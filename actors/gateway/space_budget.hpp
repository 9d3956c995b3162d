// SPDX-License-Identifier: Apache-2.0
/// \file How much data the leader still accepts: what a majority's disks and the quota have room
/// for, less what it has proposed since they were measured. Pure.
#pragma once

#include "actors/rules/space_rules.hpp"

#include "raft/base/ids.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>

namespace atomix::actors {

class space_budget {
 public:
  enum class verdict : std::uint8_t { fits, must_wait, disks_are_full, above_quota };

  [[nodiscard]] static std::uint64_t bytes_in_log(std::size_t entry_bytes) {
    return entry_bytes + 64;
  }

  void use_voters(std::set<node_id> voters) { voters_ = std::move(voters); }
  /// From the next report on, the room of these members does not count: they take no entries.
  void note_absent(std::set<node_id> members) { absent_ = std::move(members); }
  /// Records a member's free room. `in_flight` counts bytes that are proposed and not applied, and
  /// so not measured.
  void note_disk(node_id member, data_room room, std::uint64_t in_flight, std::uint64_t now_ms);
  /// Records the room in the quota. What was applied after the measurement counts as in flight.
  void note_quota(const quota_room& measured, std::uint64_t in_flight);
  /// Records how many bytes of the log this member has applied since startup.
  void note_applied(std::uint64_t bytes) { applied_ = std::max(applied_, bytes); }
  /// Returns the quota that `judge` goes by. It follows a new quota with the next measurement.
  [[nodiscard]] std::uint64_t quota_in_force() const { return quota_in_force_; }

  /// Decides whether an entry that may add `bytes` of data fits.
  [[nodiscard]] verdict judge(std::uint64_t bytes) const;
  void spend(std::uint64_t bytes) { spent_ += bytes; }

 private:
  struct limit {
    data_room room;
    std::uint64_t spent_max = data_room::unlimited;
    std::uint64_t heard_ms = 0;
  };

  [[nodiscard]] limit limit_of(data_room room, std::uint64_t in_flight) const;

  std::set<node_id> voters_;
  std::set<node_id> absent_;
  std::map<node_id, limit> members_;  // the members that have reported recently
  limit disks_;                       // the limit of the member that completes a majority
  static constexpr std::size_t gains_max = 4;
  std::deque<std::uint64_t>
      gains_;  // the room on the disks after its last rises, while it may grow
  limit quota_;
  std::uint64_t quota_in_force_ = 0;
  std::uint64_t spent_ = 0;
  std::uint64_t applied_ = 0;
};

}  // namespace atomix::actors
