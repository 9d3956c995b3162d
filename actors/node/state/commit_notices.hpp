// SPDX-License-Identifier: Apache-2.0
/// \file The members that want to learn of this leader's commits at once, because their queries
/// wait for them. The others learn of a commit with the next entry or heartbeat.
#pragma once

#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>

namespace atomix::actors {

class commit_notices {
 public:
  struct receiver {
    std::uint64_t process = 0;  ///< see `wire::ReadIndex`
    std::uint64_t until_ms = 0;
  };

  /// The wish lasts for a second. The member repeats it when a query has to wait again.
  void add(node_id peer, std::uint64_t process, std::uint64_t now_ms) {
    constexpr std::uint64_t wish_ms = 1'000;
    receivers_[peer] = {process, now_ms + wish_ms};
  }
  [[nodiscard]] bool empty() const { return receivers_.empty(); }
  /// Forgets the wishes that have ended, and returns the others.
  [[nodiscard]] const std::map<node_id, receiver>& receivers_at(std::uint64_t now_ms) {
    std::erase_if(
        receivers_, [now_ms](const auto& each) { return each.second.until_ms <= now_ms; });
    return receivers_;
  }

 private:
  std::map<node_id, receiver> receivers_;
};

}  // namespace atomix::actors
