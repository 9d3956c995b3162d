// SPDX-License-Identifier: Apache-2.0
/// \file The times of day of the other members, and the round trips to them.
#pragma once

#include "raft/base/ids.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Each `now_ms` is this member's monotonic clock, and `own_ms` its time of day.
class member_clocks {
 public:
  /// What one member tells another: see `wire::Clock`.
  struct reading {
    std::uint64_t time_of_day_ms = 0;
    std::uint64_t sent_ms = 0;
    std::optional<std::uint64_t> echo_ms = {};
  };
  /// A set of voters. If `self` is among them, it counts with this member's clock.
  struct voters {
    const std::set<node_id>& all;
    node_id self;
  };

  /// Whether it is time to ask `take_due`.
  [[nodiscard]] bool may_tell(std::uint64_t now_ms) {
    if (now_ms < next_round_ms_) return false;
    next_round_ms_ = now_ms + first_period_ms;
    return true;
  }
  /// Returns what to tell `peer`, if that is due: soon again until it has echoed a reading.
  [[nodiscard]] std::optional<reading> take_due(
      node_id peer, std::uint64_t own_ms, std::uint64_t now_ms) {
    clock& of = clocks_[peer];
    const bool is_known = of.heard && of.heard->echo_ms && of.has_echoed;
    if (is_known && now_ms < of.told_ms + period_ms) return std::nullopt;
    of.told_ms = now_ms;
    of.has_echoed = of.heard.has_value();
    if (!of.heard) return reading{own_ms, now_ms};
    return reading{own_ms, now_ms, of.heard->sent_ms + now_ms - of.heard_ms};
  }
  void on_reading(node_id peer, const reading& said, std::uint64_t now_ms) {
    clock& of = clocks_[peer];
    of.heard = said;
    of.heard_ms = now_ms;
    if (!said.echo_ms) return;
    // One slow answer is no distance.
    const std::uint64_t round_trip_ms = now_ms - std::min(now_ms, *said.echo_ms);
    of.round_trip_ms = std::min(round_trip_ms, std::exchange(of.last_round_trip_ms, round_trip_ms));
  }
  void forget(node_id peer) { clocks_.erase(peer); }

  /// The latest time of day that a majority has reached; none while too few have told theirs.
  [[nodiscard]] std::optional<std::uint64_t> reached_by_majority(
      const voters& v, std::uint64_t own_ms, std::uint64_t now_ms) const {
    const std::vector<std::uint64_t> times = times_of(v, own_ms, now_ms);
    if (times.size() <= v.all.size() / 2) return std::nullopt;
    return times[times.size() - 1 - v.all.size() / 2];
  }
  /// How far `own_ms` is ahead of the median. Of two clocks, each differs from the other.
  [[nodiscard]] std::optional<std::int64_t> own_offset(
      const std::set<node_id>& all, std::uint64_t own_ms, std::uint64_t now_ms) const {
    std::vector<std::uint64_t> times = times_of({all, {}}, own_ms, now_ms);
    if (times.empty()) return std::nullopt;
    if (times.size() > 1) times.insert(std::ranges::upper_bound(times, own_ms), own_ms);
    const std::uint64_t median =
        std::clamp(own_ms, times[(times.size() - 1) / 2], times[times.size() / 2]);
    return static_cast<std::int64_t>(own_ms - median);
  }
  /// The last round trip to `peer`; 0 if it is not known.
  [[nodiscard]] std::uint64_t round_trip_to(node_id peer) const {
    const auto of = clocks_.find(peer);
    return of == clocks_.end() ? 0 : of->second.last_round_trip_ms;
  }
  /// The round trip to the nearest majority, of which this member is one; 0 if it is not known.
  [[nodiscard]] std::uint64_t round_trip_to_majority(const std::set<node_id>& all) const {
    std::vector<std::uint64_t> trips{0};
    for (const auto& [peer, of] : clocks_)
      if (all.contains(peer) && of.heard) trips.push_back(of.round_trip_ms);
    std::ranges::sort(trips);
    return trips.size() > all.size() / 2 ? trips[all.size() / 2] : 0;
  }

  /// Records whether the own clock is wrong. Returns whether that is news.
  [[nodiscard]] bool note_wrong(bool is_wrong) {
    return std::exchange(is_wrong_, is_wrong) != is_wrong;
  }

 private:
  static constexpr std::uint64_t period_ms = 2'000;
  static constexpr std::uint64_t first_period_ms = 200;

  struct clock {
    std::optional<reading> heard;
    std::uint64_t heard_ms = 0;
    std::uint64_t told_ms = 0;
    bool has_echoed = false;  // the last reading that it was told had an echo
    std::uint64_t last_round_trip_ms = 0;
    std::uint64_t round_trip_ms = 0;
  };

  [[nodiscard]] static bool is_fresh(const clock& of, std::uint64_t now_ms) {
    return of.heard && now_ms < of.heard_ms + 4 * period_ms;
  }
  // Sorted. A reading has travelled, so the other clock shows at least this.
  [[nodiscard]] std::vector<std::uint64_t> times_of(
      const voters& v, std::uint64_t own_ms, std::uint64_t now_ms) const {
    std::vector<std::uint64_t> times;
    for (const node_id each : v.all) {
      const auto of = clocks_.find(each);
      if (each == v.self) {
        times.push_back(own_ms);
      } else if (of != clocks_.end() && is_fresh(of->second, now_ms)) {
        times.push_back(of->second.heard->time_of_day_ms + now_ms - of->second.heard_ms);
      }
    }
    std::ranges::sort(times);
    return times;
  }

  std::map<node_id, clock> clocks_;
  std::uint64_t next_round_ms_ = 0;
  bool is_wrong_ = false;
};

}  // namespace atomix::actors
