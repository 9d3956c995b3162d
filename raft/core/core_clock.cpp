// SPDX-License-Identifier: Apache-2.0
// What happens because time passes: elections, heartbeats, check-quorum, log time.
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/core/state.hpp"

#include <algorithm>
#include <limits>

namespace atomix::raft {
namespace {

/// Returns the number of quiet ticks, given that tick number `acting` has an effect.
std::uint64_t ticks_before(std::uint64_t acting) {
  return acting == 0 ? 0 : acting - 1;
}

}  // namespace

void core::state::on(const tick& in) {
  ATOMIX_CHECK(in.count == 0 || in.count - 1 <= quiet_ticks(), "no tick with an effect is skipped");
  now_ms = std::max(in.now_ms, now_ms.value_or(0));
  if (in.count == 0) return;
  count_stable_ticks(in.count);
  auto* l = leading();
  if (l == nullptr) {
    election_elapsed += in.count;
    if (election_elapsed >= election_timeout && votes()) start_pre_vote();
    return;
  }
  if (!l->clock_start) l->clock_start = now_ms;
  l->ticks += in.count;
  check_quorum();
  l = leading();
  if (l == nullptr) return;
  l->heartbeat_elapsed += in.count;
  if (l->heartbeat_elapsed >= options.heartbeat_ticks) beat();
  widen_read_round();
  if (l->transfer) {
    if (l->ticks - l->transfer->since >= options.election_ticks) end_transfer();
    return;
  }
  // In an idle cluster log time advances only if the leader writes an entry. The deadline is kept:
  // if this entry is lost with our leadership, the next leader writes one.
  if (time_is_wanted() && leader_now() >= wanted) {
    sometimes(probe::time_written_when_idle);
    append_own(entry_kind::time, {});
    replicate_to_all();
  }
}

/// A lower bound is enough: a host that wakes too early asks again.
std::uint64_t core::state::quiet_ticks() const {
  const auto* l = leading();
  if (l == nullptr) {
    if (!votes()) return std::numeric_limits<std::uint64_t>::max();
    return election_elapsed < election_timeout ? ticks_before(election_timeout - election_elapsed)
                                               : 0;
  }
  // A new configuration may have left us without a quorum between two ticks.
  if (!l->clock_start || !hears_quorum()) return 0;
  if (l->reads.asks_nearest) return 0;
  std::uint64_t quiet = ticks_before(options.heartbeat_ticks - l->heartbeat_elapsed);
  for (const auto& [id, p] : l->peers) {
    const std::uint64_t silent = l->ticks - p.heard_tick;
    if (silent < options.election_ticks)
      quiet = std::min(quiet, ticks_before(options.election_ticks - silent));
  }
  if (l->transfer) {
    const std::uint64_t lasts = l->ticks - l->transfer->since;
    quiet = std::min(quiet, ticks_before(options.election_ticks - lasts));
  }
  if (time_is_wanted()) {
    const log_time now = leader_now();
    const std::uint64_t wait = now < wanted ? wanted.value() - now.value() : 0;
    quiet = std::min(
        quiet, ticks_before(wait / options.tick_ms + (wait % options.tick_ms != 0 ? 1 : 0)));
  }
  return quiet;
}

bool core::state::time_is_wanted() const {
  return !wanted.is_none() && log.last_time() < wanted;
}

log_time core::state::leader_now() const {
  const auto& l = *leading();
  if (!l.clock_start || !now_ms) return l.clock_base;
  const std::uint64_t passed = *now_ms - *l.clock_start;
  return later(l.clock_base, l.awaits_commit ? std::min(passed, commit_wait_ms_max) : passed);
}

/// No client can renew a lease while entries do not commit, so log time stops in a long wait.
void core::state::note_commit_wait(const mark& before) {
  auto* const l = leading();
  if (l == nullptr || !l->clock_start) return;
  const bool awaits = commit < log.last().index;
  if (awaits == l->awaits_commit && commit == before.commit.index) return;
  l->clock_base = leader_now();
  l->clock_start = now_ms;
  l->awaits_commit = awaits;
}

/// Returns the log time as far as this node knows it while there is no leader.
log_time core::state::last_known_time() const {
  const bool counts = shown.term == log.last().term;
  return counts ? std::max(log.last_time(), shown.time) : log.last_time();
}

}  // namespace atomix::raft
