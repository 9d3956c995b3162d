// SPDX-License-Identifier: Apache-2.0
/// \file Whether a follower's disk is clearly faster than the leader's. Owned by the node.
#pragma once

#include "raft/core/core.hpp"

#include <chrono>
#include <map>
#include <vector>

namespace atomix::actors {

/// Leader and followers get the same entries at the same time, and followers acknowledge what is
/// durable. So the time of an acknowledgement is an upper bound for that follower's sync.
class disk_comparison {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Takes a sample: at `now` the leader still waits for the save of the entries up to `last`,
  /// which it ordered at `since`.
  void look(
      time_point now,
      time_point since,
      index_t last,
      const std::map<node_id, raft::peer_status>& followers) {
    if (since != since_ || last != last_) took_.clear();
    since_ = since;
    last_ = last;
    waited_ = now - since;
    for (const auto& [id, follower] : followers)
      if (follower.match >= last) took_.try_emplace(id, waited_);
  }

  /// The followers that needed at most a third of the time that the leader has waited.
  [[nodiscard]] std::vector<node_id> faster() const {
    std::vector<node_id> found;
    for (const auto& [id, took] : took_)
      if (3 * took <= waited_) found.push_back(id);
    return found;
  }

 private:
  time_point since_;
  index_t last_;
  time_point::duration waited_{};
  std::map<node_id, time_point::duration> took_;
};

}  // namespace atomix::actors
