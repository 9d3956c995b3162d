// SPDX-License-Identifier: Apache-2.0
/// \file The sessions from before a restore, which a leader closes before it serves.
#pragma once

#include "raft/base/check.hpp"
#include "raft/core/core.hpp"

#include <utility>
#include <vector>

namespace atomix::actors {

/// Each leader proposes the closings once, until one sees them committed.
class old_sessions {
 public:
  explicit old_sessions(std::vector<session_id> open = {}) : open_(std::move(open)) {}

  [[nodiscard]] const std::vector<session_id>& open() const { return open_; }
  [[nodiscard]] bool are_proposed_in(term_t term) const { return closed_by_.term == term; }
  /// Records that the closings were proposed, and that `last` is their last entry.
  void on_proposed(raft::entry_id last) {
    ATOMIX_CHECK(!open_.empty(), "only open sessions are closed");
    closed_by_ = last;
  }
  /// Forgets the sessions once their closings are committed.
  /// Requires: this member leads, and has proposed them in its term.
  void on_commit(const raft::status& now) {
    ATOMIX_CHECK(are_proposed_in(now.state.term), "entries of other terms may be replaced");
    if (now.commit >= closed_by_.index) open_ = {};
  }

 private:
  std::vector<session_id> open_;
  raft::entry_id closed_by_;
};

}  // namespace atomix::actors
