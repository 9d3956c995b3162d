// SPDX-License-Identifier: Apache-2.0
/// \file Takes as many samples of a cluster as `judge_health` needs for a verdict.
#pragma once

#include "actors/health/cluster_health.hpp"

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

namespace atomix::server {

struct examination {
  actors::member_answers answers;  ///< the last sample
  actors::cluster_health health;
};

/// Remembers the samples of the last seconds, so a caller that comes regularly rarely waits.
/// Thread-safe.
class health_watch {
 public:
  /// Calls `ask` until no doubt is left; with `endpoint`, no doubt about that server. Doubts that
  /// remain after twice `stuck_after`, as when the leader keeps changing, are reported as problems.
  ///
  /// Cost: one sample if no member is behind, `stuck_after` if one is stuck.
  [[nodiscard]] examination examine(
      const std::function<actors::member_answers()>& ask,
      const std::optional<std::string>& endpoint = std::nullopt);
  /// From now on `examine` does not wait.
  void stop() { is_stopped_ = true; }

 private:
  using time_point = std::chrono::steady_clock::time_point;
  struct sample {
    time_point completed;
    actors::member_answers answers;
  };
  [[nodiscard]] actors::cluster_health judge(const actors::member_answers& now, time_point asked);

  std::atomic<bool> is_stopped_{false};
  std::mutex mutex_;
  std::deque<sample> samples_;  // oldest first; all of one leader and term
};

/// Returns the issue of the server at `endpoint`, or else one that affects all servers, or else
/// "ok".
[[nodiscard]] std::string health_word(
    const actors::cluster_health& health, const std::string& endpoint);

}  // namespace atomix::server
