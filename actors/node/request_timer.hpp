// SPDX-License-Identifier: Apache-2.0
/// \file Measures where the time of requests goes, once per batch. Owned by the node.
#pragma once

#include "actors/base/member_status.hpp"
#include "actors/base/world.hpp"

#include "raft/core/core.hpp"

#include <array>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace atomix::actors {

struct slow_request_log {
  std::chrono::milliseconds threshold{0};  ///< 0: nothing is logged
  log_sink log;
  std::function<std::string(node_id)> name_of;
};

class request_timer {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  explicit request_timer(slow_request_log slow = {}) : slow_(std::move(slow)) {}

  /// Sets the current time for the calls that follow.
  void set_time(time_point now) { now_ = now; }
  /// Forgets requests in flight.
  void leader_changed(const raft::status& now);
  void proposed(index_t last, std::size_t count, time_point received);
  /// Records that the log is durable up to `last`, by a write that was ordered at `ordered`.
  void saved(index_t last, time_point ordered);
  void applied(index_t last);
  /// Notes what a step of the core committed or confirmed, and which member that waited for.
  void stepped(const raft::input& in, const raft::effects& out);
  /// `unsaved_since` is when the oldest unfinished write was ordered.
  [[nodiscard]] member_activity activity(std::optional<time_point> unsaved_since = {}) const;

 private:
  struct batch {
    index_t last;
    std::size_t count = 0;
    time_point received, proposed;
    std::optional<time_point> saved = {}, committed = {};
    node_id last_to_answer = {};  // the member that the commit waited for; none: this member's disk
  };
  [[nodiscard]] bool is_slow(time_point since) const;
  [[nodiscard]] std::string explain(const batch& b) const;

  slow_request_log slow_;
  time_point now_, leader_since_, last_saved_;
  std::array<std::uint64_t, 3> last_syncs_us_{};
  term_t leader_term_;
  std::deque<batch> writes_;  // by index
  std::deque<std::pair<std::uint64_t, time_point>> reads_;
  member_activity activity_;
};

}  // namespace atomix::actors
