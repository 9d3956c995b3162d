// SPDX-License-Identifier: Apache-2.0
/// \file The saves that the log writer has not confirmed, and the messages that wait for them.
#pragma once

#include "raft/base/check.hpp"
#include "raft/core/step.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Invariant: saves end in the order in which they began.
class save_queue {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  struct save {
    std::vector<raft::outbound> messages;
    time_point since;
    index_t last;  ///< its last entry; none: the save has no entries
  };

  void push(save next) {
    ATOMIX_CHECK(saves_.empty() || saves_.back().since <= next.since, "saves are in order");
    saves_.push_back(std::move(next));
  }
  /// Removes the oldest save, which is now durable. Returns the messages that waited for it.
  [[nodiscard]] std::vector<raft::outbound> pop() {
    ATOMIX_CHECK(!saves_.empty(), "only a save that was ordered is confirmed");
    auto messages = std::move(saves_.front().messages);
    saves_.pop_front();
    return messages;
  }
  /// Takes the messages of each save that `is_released` accepts. The saves stay.
  template <class Predicate>
  std::vector<std::vector<raft::outbound>> take_messages(Predicate is_released) {
    std::vector<std::vector<raft::outbound>> taken;
    for (save& each : saves_)
      if (is_released(each.messages)) taken.push_back(std::exchange(each.messages, {}));
    return taken;
  }
  /// Records that the disk holds an entry or a snapshot. Returns true the first time.
  bool note_log() { return !std::exchange(has_log_, true); }

  [[nodiscard]] bool has_log() const { return has_log_; }
  /// These two return null if there is no such save.
  [[nodiscard]] const save* oldest() const { return saves_.empty() ? nullptr : &saves_.front(); }
  [[nodiscard]] const save* oldest_with_entries() const {
    const auto found =
        std::ranges::find_if(saves_, [](const save& s) { return !s.last.is_none(); });
    return found == saves_.end() ? nullptr : &*found;
  }

 private:
  std::deque<save> saves_;
  bool has_log_ = false;
};

}  // namespace atomix::actors
