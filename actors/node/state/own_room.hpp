// SPDX-License-Identifier: Apache-2.0
/// \file What the gateway may go by of this member's last measurement of the quota. The gateway
/// counts only its own proposals as in flight, and a new leader's log has those of others too.
#pragma once

#include "actors/messages/messages.hpp"

#include <cstdint>
#include <utility>

namespace atomix::actors {

class own_room {
 public:
  /// For a member that starts with a log: it knows of no room until the first measurement.
  void await_measurement(node_id self) {
    last_ = {self, {}, {unknown}};
    is_short_ = true;
  }
  /// `quota` is that of the log. After a start, the keeper learns it only once that is committed.
  void note(const member_room& measured, std::uint64_t quota) {
    last_ = measured;
    is_short_ = measured.in_quota.room.bytes < plenty_bytes;
    if (quota != 0 && measured.in_quota.quota_bytes != quota) last_.in_quota.room = unknown;
  }
  /// `has_backlog`: this member leads a cluster with a quota, and has not applied the entries of
  /// earlier terms. Returns whether `report` has changed.
  bool update(bool has_backlog) {
    const bool holds_data = has_backlog && is_short_;
    return std::exchange(holds_data_, holds_data) != holds_data;
  }

  [[nodiscard]] bool holds_data() const { return holds_data_; }
  [[nodiscard]] member_room report() const {
    member_room made = last_;
    if (holds_data_) made.in_quota.room = unknown;
    return made;
  }

 private:
  static constexpr data_room unknown{0, true};              // commands that add data wait
  static constexpr std::uint64_t plenty_bytes = 1U << 30U;  // more than a backlog takes

  member_room last_;
  bool is_short_ = false;
  bool holds_data_ = false;
};

}  // namespace atomix::actors
