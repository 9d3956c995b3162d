// SPDX-License-Identifier: Apache-2.0
/// \file When the snapshot keeper takes one to make room, and what it tells the leader. Pure.
#pragma once

#include "actors/rules/space_rules.hpp"

#include <chrono>
#include <cstdint>

namespace atomix::actors {

class space_watch {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  struct situation {
    space_facts facts;
    bool has_changed = false;   ///< a resource has changed since the newest snapshot
    bool can_snapshot = false;  ///< the cluster and all its machines support snapshots
    bool is_taking = false;     ///< a snapshot is being taken
    /// Another member fetches a snapshot, and then needs the log after it.
    bool is_sending = false;
    bool can_trim = false;  ///< there is an older snapshot, or log before the newest one
  };
  struct decision {
    data_room on_disk;
    data_room in_quota;
    bool takes_snapshot = false;
    bool trims = false;
    std::chrono::milliseconds next_look{0};
  };

  [[nodiscard]] decision decide(situation now, time_point at);
  /// Reports that a snapshot has ended, also one that this class did not ask for.
  void on_snapshot(bool is_taken, time_point at);
  [[nodiscard]] bool is_disk_short() const { return is_disk_short_; }

 private:
  bool is_disk_short_ = false;
  // A snapshot checks whether deletions have made room; commands do not wait for it.
  bool is_checking_ = false;
  std::uint64_t snapshots_without_room_ = 0;  // that have ended since the disk last had room
  time_point began_;  // the start of the last snapshot that this class asked for
  time_point check_after_changes_;
  time_point check_anyway_;
  time_point retry_at_;
};

}  // namespace atomix::actors
