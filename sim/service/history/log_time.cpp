// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/log_time.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <variant>

namespace atomix::sim {
namespace {

/// The tolerance for log time: the core only knows the time of its last tick.
std::uint64_t two_ticks_ms() {
  return 2 * raft::options{}.tick_ms;
}

std::uint64_t excess_of(std::uint64_t wait_ms) {
  return wait_ms - std::min(wait_ms, raft::commit_wait_ms_max);
}

}  // namespace

std::optional<history_violation> passing_time::follow(const raft::entry& e, sim_time at) {
  const log_time before = std::exchange(last_, e.time);
  const auto object = [&e](const std::string& sentence) {
    return history_violation{
        "log time",
        absl::StrCat(
            "index ", e.id.index.value(), " has the time ", e.time.value(), " ms, ", sentence),
        "replicas",
        {}};
  };
  if (e.time < before)
    return object(absl::StrCat("after an entry with ", before.value(), " ms: time went back"));
  if (!begin_) begin_ = at;
  if (at == *begin_) begin_time_ = e.time;
  // Within a term, `leaders_time` checks the time against the leader's clock.
  if (e.kind != raft::entry_kind::term_start || !clocks_trusted_) return std::nullopt;
  const std::uint64_t real_ms = at / millisecond;
  const log_time latest =
      later(begin_time_, real_ms + real_ms * drift_ppm_ / 1'000'000 + two_ticks_ms());
  if (e.time <= latest) return std::nullopt;
  return object(absl::StrCat("but real time allows at most ", latest.value(), " ms"));
}

void leaders_time::restarted(node_id id) {
  node_facts fresh;
  fresh.name = std::move(nodes_[id].name);
  nodes_[id] = std::move(fresh);
}

void leaders_time::hear(node_facts& node, const raft::heartbeat& m) {
  if (node.told_in != m.term) node.told = {};
  node.told_in = m.term;
  node.told = std::max(node.told, m.time);
}

void leaders_time::stepped(
    const raft::status& now, const raft::input& in, const raft::effects& out) {
  node_facts& node = nodes_[now.self];
  const term_t led = now.role == raft::role_name::leader ? now.state.term : term_t{};
  const term_t before = std::exchange(node.leads, led);
  const std::uint64_t shown = shown_ms_ == nullptr ? 0 : shown_ms_(now.self);
  if (!before.is_none() && before != led) {
    counted_[before] = later(node.first, shown - node.shown_ms + two_ticks_ms());
    node.told_in = before;
    node.told = node.last_time;
  }
  if (const auto* got = std::get_if<raft::received>(&in)) {
    const auto* beat = std::get_if<raft::heartbeat>(&got->body);
    const bool counts = beat != nullptr && beat->term == now.state.term;
    if (counts && beat->term == now.last.term) hear(node, *beat);
  }
  if (!led.is_none() && shown_ms_ != nullptr && !out.save.entries.empty()) {
    if (before != led) {
      check_start(node, out.save.entries.front());
      node.first = out.save.entries.back().time;
      node.shown_ms = shown;
      node.waits_since_ms.reset();
      node.stalled_ms = node.stalls = 0;
    }
    for (const raft::entry& e : out.save.entries)
      check(node, e, shown);
  }
  if (!led.is_none()) {
    counted_[led] = later(now.now, two_ticks_ms());
    follow_commits(node, now, shown);
  }
  node.last = now.last;
  node.last_time = now.now;
}

void leaders_time::follow_commits(
    node_facts& leader, const raft::status& now, std::uint64_t shown_ms) {
  if (std::exchange(leader.commit, now.commit) != now.commit && leader.waits_since_ms) {
    const std::uint64_t wait_ms = shown_ms - *std::exchange(leader.waits_since_ms, {});
    leader.stalled_ms += excess_of(wait_ms);
    if (excess_of(wait_ms + two_ticks_ms()) > 0) ++leader.stalls;
  }
  if (now.commit < now.last.index && !leader.waits_since_ms) leader.waits_since_ms = shown_ms;
}

void leaders_time::check(const node_facts& leader, const raft::entry& e, std::uint64_t shown_ms) {
  const std::uint64_t borne = e.time.value() - leader.first.value();
  const std::uint64_t wait_ms = shown_ms - leader.waits_since_ms.value_or(shown_ms);
  const std::uint64_t passed = shown_ms - leader.shown_ms - leader.stalled_ms - excess_of(wait_ms);
  const std::uint64_t apart = std::max(borne, passed) - std::min(borne, passed);
  if (apart <= two_ticks_ms() * (1 + leader.stalls)) return;
  findings_.add(
      "log time",
      absl::StrFormat(
          "index %d of term %d is %d ms after the first entry of its leader, on whose clock %d ms "
          "have passed without long waits for a commit",
          e.id.index.value(),
          e.id.term.value(),
          borne,
          passed),
      leader.name);
}

/// Checks the time of a term's first entry. It continues the time of the leader's own log, which
/// may be ahead of what another leader wrote meanwhile.
void leaders_time::check_start(const node_facts& leader, const raft::entry& first) {
  const auto counted = counted_.find(leader.last.term);
  log_time least = leader.last_time;
  log_time most = leader.last_time;
  if (leader.told_in == leader.last.term) least = std::max(least, leader.told);
  if (counted != counted_.end()) most = std::max(most, counted->second);
  if (least <= first.time && first.time <= most) return;
  findings_.add(
      "log time",
      absl::StrFormat(
          "term %d begins at %d ms, though its leader knew of %d ms, and the previous leader had "
          "reached %d ms",
          first.id.term.value(),
          first.time.value(),
          least.value(),
          most.value()),
      leader.name);
}

}  // namespace atomix::sim
