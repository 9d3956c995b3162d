// SPDX-License-Identifier: Apache-2.0
/// \file Notices that a peer answers none of this member's requests, although the link is up. A
/// firewall may have forgotten the connections, which TCP notices only much later.
#pragma once

#include "raft/base/ids.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

namespace atomix::actors {

/// Needs one timer for each peer, however many requests there are.
class link_silence {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  struct verdict {
    bool is_silent = false;
    std::optional<time_point> due = {};  ///< when to call `on_timer` again
  };

  /// The first request without an answer leaves at most a heartbeat after the last answer.
  void set_election_timeout(std::chrono::milliseconds timeout) { timeout_ = timeout * 3 / 4; }

  /// Returns when to call `on_timer`, unless a timer is set already.
  [[nodiscard]] std::optional<time_point> on_request(node_id peer, time_point now) {
    state& of = peers_[peer];
    if (!of.due) of.due = now + timeout_ * (1U << of.alarms);
    return std::exchange(of.has_timer, true) ? std::nullopt : of.due;
  }
  void on_answer(node_id peer) {
    if (const auto of = peers_.find(peer); of != peers_.end())
      of->second = {.has_timer = of->second.has_timer};
  }
  [[nodiscard]] verdict on_timer(node_id peer, time_point now) {
    constexpr unsigned doublings_max = 4;
    state& of = peers_[peer];
    if (of.due > now) return {false, of.due};
    const bool is_silent = of.due.has_value();
    of = {.alarms = is_silent ? std::min(of.alarms + 1, doublings_max) : 0};
    return {is_silent};
  }

 private:
  struct state {
    std::optional<time_point> due = {};  // present while a request has no answer
    bool has_timer = false;
    unsigned alarms = 0;  // since the last answer
  };

  std::chrono::milliseconds timeout_{};
  std::map<node_id, state> peers_;
};

}  // namespace atomix::actors
