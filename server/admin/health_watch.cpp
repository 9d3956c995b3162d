// SPDX-License-Identifier: Apache-2.0
#include "server/admin/health_watch.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace atomix::server {

actors::cluster_health health_watch::judge(const actors::member_answers& now, time_point asked) {
  // Progress since an older sample says little about the present.
  constexpr std::chrono::seconds age_max{12};
  constexpr std::chrono::milliseconds spacing_min{250};
  const std::lock_guard lock{mutex_};
  const auto is_outdated = [&] {
    return asked - samples_.front().completed > age_max
           || !actors::are_comparable(now, samples_.front().answers)
           || (samples_.size() > 1 && asked - samples_[1].completed >= actors::stuck_after);
  };
  while (!samples_.empty() && is_outdated())
    samples_.pop_front();
  const auto completed = std::chrono::steady_clock::now();
  if (samples_.empty() || completed - samples_.back().completed >= spacing_min)
    samples_.push_back({completed, now});
  const sample& earlier = samples_.front();
  if (earlier.completed > asked) return actors::judge_health(now);
  return actors::judge_health(
      now,
      earlier.answers,
      std::chrono::duration_cast<std::chrono::milliseconds>(asked - earlier.completed));
}

examination health_watch::examine(
    const std::function<actors::member_answers()>& ask,
    const std::optional<std::string>& endpoint) {
  constexpr std::chrono::milliseconds pause_max{320};
  const auto matters = [&](const actors::health_finding& doubt) {
    return !endpoint || doubt.endpoint == *endpoint;
  };
  std::optional<time_point> deadline;
  for (std::chrono::milliseconds pause{20};; pause = std::min(2 * pause, pause_max)) {
    const auto asked = std::chrono::steady_clock::now();
    examination found{ask(), {}};
    found.health = judge(found.answers, asked);
    auto& doubts = found.health.doubts;
    if (std::none_of(doubts.begin(), doubts.end(), matters)) return found;
    if (!deadline) deadline = std::chrono::steady_clock::now() + 2 * actors::stuck_after;
    if (is_stopped_ || asked >= *deadline) {
      for (actors::health_finding& doubt : std::exchange(doubts, {}))
        found.health.problems.push_back(std::move(doubt));
      return found;
    }
    std::this_thread::sleep_for(pause);
  }
}

std::string health_word(const actors::cluster_health& health, const std::string& endpoint) {
  using actors::health_issue;
  for (const auto* findings : {&health.problems, &health.notes}) {
    for (const actors::health_finding& f : *findings)
      if (f.endpoint == endpoint) return std::string(actors::name_of_issue(f.issue));
  }
  for (const actors::health_finding& f : health.problems) {
    if (f.issue == health_issue::no_leader || f.issue == health_issue::several_clusters
        || f.issue == health_issue::not_migrated || f.issue == health_issue::store_full
        || f.issue == health_issue::voters_missing || f.issue == health_issue::importing
        || (f.issue == health_issue::no_space && f.endpoint.empty()))
      return std::string(actors::name_of_issue(f.issue));
  }
  return "ok";
}

}  // namespace atomix::server
