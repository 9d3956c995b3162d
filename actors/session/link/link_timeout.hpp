// SPDX-License-Identifier: Apache-2.0
/// \file How long a session waits for a server: as long as the measured round trips suggest.
#pragma once

#include "actors/base/route.hpp"

#include "raft/base/ids.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace atomix::actors {

class link_timeout {
 public:
  /// The next three functions concern this route. One that was never measured counts as the latest
  /// one that was.
  void use(route way) {
    way_ = std::move(way);
    const auto found = by_route_.find(way_);
    in_use_ = found == by_route_.end() ? latest_ : found->second;
  }
  /// Smooths as TCP does (RFC 6298). But a far quicker answer shows that the earlier ones have
  /// waited in a busy server, and replaces them.
  void on_round_trip(std::uint64_t ms) {
    const auto [known, is_first] = by_route_.try_emplace(way_);
    estimate& e = known->second;
    if (is_first || 4 * ms < e.mean_ms) {
      e = {ms, ms / 4};
    } else {
      e.variation_ms = (3 * e.variation_ms + std::max(e.mean_ms, ms) - std::min(e.mean_ms, ms)) / 4;
      e.mean_ms = (7 * e.mean_ms + ms) / 8;
    }
    in_use_ = latest_ = e;
  }
  /// For an answer that has also waited for something else, such as a commit.
  void on_round_trip_below(std::uint64_t ms) {
    if (ms < in_use_.mean_ms) on_round_trip(ms);
  }
  /// The time after which an answer is overdue.
  [[nodiscard]] std::uint64_t timeout_ms() const {
    return in_use_.mean_ms + std::max(4 * in_use_.variation_ms, in_use_.mean_ms / 2);
  }

  /// The session leaves the leader of `term`, because it is silent.
  void on_silence(term_t term) { left_in_ = term; }
  /// If that leader still leads, it was only slow, and gets twice the time from now on.
  void on_attached(term_t term, std::uint64_t now) {
    constexpr unsigned doublings_max = 4;
    constexpr std::uint64_t memory_ms = 30'000;
    const std::optional<term_t> left_in = std::exchange(left_in_, std::nullopt);
    if (std::exchange(term_, term) != term) doublings_ = 0;
    if (left_in != term) return;
    doublings_ = std::min(doublings(now) + 1, doublings_max);
    slow_until_ms_ = now + memory_ms;
  }
  [[nodiscard]] unsigned doublings(std::uint64_t now) const {
    return now < slow_until_ms_ ? doublings_ : 0;
  }

 private:
  struct estimate {
    std::uint64_t mean_ms = 0;
    std::uint64_t variation_ms = 0;
  };

  std::map<route, estimate> by_route_;
  estimate latest_;
  route way_;
  estimate in_use_;  // of `way_`; each turn of the session asks for it
  term_t term_;      // of the last leader that the session was attached to
  std::optional<term_t> left_in_;
  unsigned doublings_ = 0;
  std::uint64_t slow_until_ms_ = 0;
};

}  // namespace atomix::actors
