// SPDX-License-Identifier: Apache-2.0
/// \file Whether this member's state may count as a vote against another member. Pure.
///
/// Members copy each other's snapshots. A faulty member and a copy of its state would outvote a
/// healthy one. So a state that was loaded from a snapshot counts only after a whole pass has found
/// it equal to that of every voter: from there on it is this member's own work.
#pragma once

#include "actors/rules/state_hashes.hpp"

#include <map>
#include <set>

namespace atomix::actors {

class independence {
 public:
  /// Call this for each slice that this member has hashed. `other_voters` are those of the current
  /// configuration.
  void note_slice(const hashed_slice& own, const std::set<node_id>& other_voters);
  void note_agreement(const hashed_slice& own, node_id other);
  void note_difference(node_id other) { equal_before_.erase(other); }

  [[nodiscard]] bool holds() const { return holds_; }

 private:
  index_t loaded_;
  bool holds_ = true;
  // These two count from when that snapshot was loaded.
  // How far each member has agreed in the current pass.
  std::map<node_id, slice_start> equal_before_;
  std::set<node_id> found_equal_;  // the members that have agreed in a whole pass
};

}  // namespace atomix::actors
