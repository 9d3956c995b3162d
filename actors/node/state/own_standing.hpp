// SPDX-License-Identifier: Apache-2.0
/// \file Whether this node is a member, and when it must look at the members again.
#pragma once

#include "raft/base/check.hpp"
#include "raft/core/entry.hpp"

#include <chrono>
#include <optional>
#include <utility>

namespace atomix::actors {

/// What the next step of a change of members depends on.
struct configuration_state {
  raft::entry_id by;
  bool is_settled = false;
  bool may_change = false;
  friend bool operator==(const configuration_state&, const configuration_state&) = default;
};

/// Invariant: a member stays a member until it continues under a new id.
class own_standing {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Records `now`, and returns whether anything has changed since the last call.
  [[nodiscard]] bool look(const configuration_state& now) {
    return std::exchange(seen_, now) != now;
  }
  /// Makes the next `look` report a change, for changes that the core does not see.
  void look_again() { seen_.reset(); }
  /// Like `look_again`, but at most once in `pause`.
  void look_again_after(time_point now, std::chrono::milliseconds pause) {
    if (now < next_review_) return;
    next_review_ = now + pause;
    look_again();
  }

  void note_membership() { was_member_ = true; }
  [[nodiscard]] bool was_member() const { return was_member_; }

  /// Records that the first snapshot of a new cluster is being written.
  void begin_founding() { is_founding_ = true; }
  /// Returns whether it had begun.
  [[nodiscard]] bool finish_founding() { return std::exchange(is_founding_, false); }
  [[nodiscard]] bool is_founding() const { return is_founding_; }

  /// Starts a renewal. Returns false if a new id is already being written to the disk.
  [[nodiscard]] bool begin_renewal() { return !std::exchange(is_renewing_, true); }
  void finish_renewal() {
    ATOMIX_CHECK(is_renewing_, "only a renewal that has begun ends");
    is_renewing_ = was_member_ = false;
    look_again();
  }

 private:
  std::optional<configuration_state> seen_;
  time_point next_review_;
  bool was_member_ = false;
  bool is_renewing_ = false;
  bool is_founding_ = false;
};

}  // namespace atomix::actors
