// SPDX-License-Identifier: Apache-2.0
/// \file What the gateway may go by of this member's last measurement of the quota. The gateway
/// counts only its own proposals and the applied entries as growth. But a new leader's log has the
/// proposals of others too, and a slow disk may delay the measurement of a new state or quota.
#pragma once

#include "actors/messages/messages.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace atomix::actors {

class own_room {
 public:
  struct leadership {
    std::uint64_t quota = 0;   ///< that of the log. 0: there is none, or this member does not lead
    bool has_backlog = false;  ///< it has not applied the entries of earlier terms
  };

  /// For a member that starts with a log: it knows of no room until the first measurement.
  void await_measurement() {
    last_.in_quota.room = unknown;
    room_bytes_ = 0;
  }
  /// `quota` is that of the log. After a start, the keeper learns it only once that is committed.
  void note(const member_room& measured, std::uint64_t quota) {
    last_ = measured;
    room_bytes_ = measured.in_quota.room.bytes;
    installed_bytes_ = 0;
    if (quota != 0 && measured.in_quota.quota_bytes != quota) last_.in_quota.room = unknown;
  }
  /// Records that another member's snapshot of this size has replaced the state.
  void note_installed(std::uint64_t bytes) { installed_bytes_ = bytes; }

  /// Returns whether `report` has changed.
  bool update(const leadership& now) {
    const bool is_short = std::min(room_bytes_, now.quota) < plenty_bytes + installed_bytes_;
    const bool is_outdated = installed_bytes_ != 0 || last_.in_quota.quota_bytes != now.quota;
    const bool holds_data = now.quota != 0 && is_short && (now.has_backlog || is_outdated);
    return std::exchange(holds_data_, holds_data) != holds_data;
  }

  [[nodiscard]] bool holds_data() const { return holds_data_; }
  [[nodiscard]] member_room report(node_id self) const {
    member_room made = last_;
    if (made.member.is_none()) made.member = self;
    if (holds_data_) made.in_quota.room = unknown;
    return made;
  }

 private:
  static constexpr data_room unknown{0, true};              // commands that add data wait
  static constexpr std::uint64_t plenty_bytes = 1U << 30U;  // more than a backlog takes

  member_room last_;
  std::uint64_t room_bytes_ = data_room::unlimited;  // as measured
  std::uint64_t installed_bytes_ = 0;                // since the last measurement
  bool holds_data_ = false;
};

}  // namespace atomix::actors
