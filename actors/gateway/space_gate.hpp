// SPDX-License-Identifier: Apache-2.0
/// \file Lets commands into the log while there is room, and remembers which sessions wait for it.
#pragma once

#include "actors/gateway/space_budget.hpp"

#include "raft/base/check.hpp"

#include <utility>

namespace atomix::actors {

class space_gate {
 public:
  using verdict = space_budget::verdict;

  /// A member's measurement. Only the leader's own has a quota.
  struct measurement {
    node_id member;
    data_room on_disk;
    const quota_room* in_quota = nullptr;
    std::uint64_t bytes_in_flight = 0;
    std::uint64_t now_ms = 0;
  };

  void use_voters(std::set<node_id> voters) { budget_.use_voters(std::move(voters)); }
  void note_absent(std::set<node_id> members) { budget_.note_absent(std::move(members)); }
  void note_applied(std::uint64_t bytes) { budget_.note_applied(bytes); }
  /// Returns the sessions that have waited for it. They no longer count as waiting.
  [[nodiscard]] std::set<session_id> note(const measurement& m) {
    budget_.note_disk(m.member, m.on_disk, m.bytes_in_flight, m.now_ms);
    if (m.in_quota != nullptr) budget_.note_quota(*m.in_quota, m.bytes_in_flight);
    return std::exchange(waiting_, {});
  }

  [[nodiscard]] verdict judge(std::uint64_t bytes) const { return budget_.judge(bytes); }
  void spend(std::uint64_t bytes) { budget_.spend(bytes); }
  void await_measurement(session_id session) { waiting_.insert(session); }
  void count_refusal(verdict why) {
    ATOMIX_CHECK(
        why == verdict::above_quota || why == verdict::disks_are_full,
        "a command is refused only for lack of space");
    ++(why == verdict::above_quota ? refused_by_quota_ : refused_by_disks_);
  }

  [[nodiscard]] std::uint64_t quota_in_force() const { return budget_.quota_in_force(); }
  [[nodiscard]] std::uint64_t refused_by_quota() const { return refused_by_quota_; }
  [[nodiscard]] std::uint64_t refused_by_disks() const { return refused_by_disks_; }

 private:
  space_budget budget_;
  std::set<session_id> waiting_;
  std::uint64_t refused_by_quota_ = 0;
  std::uint64_t refused_by_disks_ = 0;
};

}  // namespace atomix::actors
