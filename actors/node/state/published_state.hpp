// SPDX-License-Identifier: Apache-2.0
/// \file The state that the node actor, which runs Raft, last sent to the replica's other actors.
#pragma once

#include "actors/messages/messages.hpp"

#include "raft/base/check.hpp"

#include <set>
#include <utility>

namespace atomix::actors {

/// Each `update` returns whether the value has changed. Invariant: terms only grow.
class published_state {
 public:
  [[nodiscard]] bool is_news(const raft::status& now) const {
    return now.state.term != leadership_.term || now.leader != leadership_.leader;
  }
  [[nodiscard]] bool update_leadership(const raft::status& now) {
    ATOMIX_CHECK(now.state.term >= leadership_.term, "terms only grow");
    if (!is_news(now)) return false;
    leadership_ = {now.state.term, now.leader};
    return true;
  }
  [[nodiscard]] bool update_roster(const roster& now) {
    if (now == roster_) return false;
    roster_ = now;
    return true;
  }
  [[nodiscard]] bool update_absent(const std::set<node_id>& now) {
    return std::exchange(absent_, now) != now;
  }
  /// Whether this member's state differs from that of another.
  [[nodiscard]] bool update_difference(bool differs) {
    return std::exchange(differs_, differs) != differs;
  }

  [[nodiscard]] const leadership& who_leads() const { return leadership_; }
  [[nodiscard]] const roster& last_roster() const { return roster_; }
  [[nodiscard]] const std::set<node_id>& absent() const { return absent_; }

 private:
  leadership leadership_;
  roster roster_;
  std::set<node_id> absent_;
  bool differs_ = false;
};

}  // namespace atomix::actors
