// SPDX-License-Identifier: Apache-2.0
/// \file When a leader gives up leadership because of its disk.
#pragma once

#include "actors/node/disk_comparison.hpp"
#include "actors/node/state/save_queue.hpp"

#include "raft/base/check.hpp"

#include <chrono>
#include <map>
#include <vector>

namespace atomix::actors {

class slow_disk_watch {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  void on_saved() { slow_wakes_ = 0; }
  /// Call this when the node wakes while `oldest` is not durable yet. Returns whether it is time to
  /// hand over.
  [[nodiscard]] bool look(
      time_point now,
      const save_queue::save& oldest,
      std::chrono::milliseconds timeout,
      const std::map<node_id, raft::peer_status>& followers) {
    ATOMIX_CHECK(!oldest.last.is_none(), "disks are compared by entries");
    disks_.look(now, oldest.since, oldest.last, followers);
    slow_wakes_ = now >= oldest.since + timeout ? slow_wakes_ + 1 : 0;
    return slow_wakes_ >= few_wakes && now >= may_hand_over_;
  }
  [[nodiscard]] std::vector<node_id> faster() const { return disks_.faster(); }
  void pause_until(time_point end) { may_hand_over_ = end; }

 private:
  // A paused process wakes only once, so it does not count.
  static constexpr unsigned few_wakes = 3;

  disk_comparison disks_;
  unsigned slow_wakes_ = 0;  // consecutive wake-ups without a finished save
  time_point may_hand_over_;
};

}  // namespace atomix::actors
