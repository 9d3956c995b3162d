// SPDX-License-Identifier: Apache-2.0
/// \file How much data the leader still accepts: what a majority's disks and the quota have room
/// for, less what it has proposed since they were measured. Pure.
#pragma once

#include "actors/rules/space_rules.hpp"

#include "raft/base/ids.hpp"

#include <cstddef>
#include <cstdint>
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
  /// Records a member's free room. `in_flight` counts bytes that are proposed and not applied, and
  /// so not measured.
  void note_disk(node_id member, data_room room, std::uint64_t in_flight, std::uint64_t now_ms);
  void note_quota(data_room room, std::uint64_t in_flight) { quota_ = limit_of(room, in_flight); }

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
  std::map<node_id, limit> members_;  // the members that have reported recently
  limit disks_;                       // the limit of the member that completes a majority
  limit quota_;
  std::uint64_t spent_ = 0;
};

}  // namespace atomix::actors
