// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/combinations.hpp"

#include "sim/service/operator/requests/overdue_sessions.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

sim_duration election_timeout_of(const scenario& s) {
  return cluster_of(s).timing.election_ticks * cluster_of(s).timing.tick_ms * millisecond;
}

// Any kind of disk work of any replica stalls, and the leader often changes meanwhile. A stall of
// the snapshots' lane also moves the cut of the log to an unusual moment.
void add_stalls(prng rng, const plan_limits& limits, scenario& drawn) {
  if (!limits.kinds.contains(fault_kind::slow_disk) || !rng.chance(1, 3)) return;
  for (std::uint64_t left = rng.between(1, 4); left > 0; --left) {
    fault stall = draw_fault(rng, fault_kind::slow_disk, rng.below(limits.duration), limits);
    stall.duration = std::min(
        {rng.between(2, 8) * election_timeout_of(drawn),
         4 * second,
         limits.duration - stall.start});
    stall.stall = rng.between(1, 2 * actors::disk_lanes);
    stall.aim = rng.chance(1, 2) ? fault_aim::leader : fault_aim::target;
    drawn.faults.faults.push_back(stall);
    const fault_kind kind =
        rng.chance(1, 2) ? fault_kind::isolated_leader : fault_kind::transferred_leader;
    if (!limits.kinds.contains(kind) || rng.chance(1, 4)) continue;
    fault change = draw_fault(rng, kind, stall.start + rng.below(stall.duration / 2 + 1), limits);
    change.duration = std::min(change.duration, 3 * election_timeout_of(drawn));
    drawn.faults.faults.push_back(change);
  }
}

// This takes the place of the same fault after the run, in three of four cases.
void add_overdue_sessions(prng rng, const plan_limits& limits, scenario& drawn) {
  const sim_duration time = overdue_sessions::timeouts_needed * election_timeout_of(drawn);
  if (time + second >= limits.duration) return;
  for (fault& f : drawn.faults.faults) {
    if (f.kind != fault_kind::late_keep_alive || rng.chance(1, 4)) continue;
    f.start = rng.between(second, limits.duration - time);
    f.duration = time;
    f.sessions = rng.between(2, 8);
  }
}

}  // namespace

void draw_combinations(prng rng, const plan_limits& limits, scenario& drawn) {
  cluster_options& settings = cluster_of(drawn);
  add_stalls(rng.fork(), limits, drawn);
  add_overdue_sessions(rng.fork(), limits, drawn);
  std::ranges::stable_sort(drawn.faults.faults, {}, &fault::start);
  settings.storage_cuts = settings.storage_steps != 0 && rng.chance(3, 4) ? 1 : 0;
  // Balancing needs features that an upgrade turns on late. A restored cluster would keep the goal,
  // and report that it lacks voters.
  const bool is_restored =
      drawn.faults.has(fault_kind::restored_backup) || drawn.faults.has(fault_kind::recovered_disk);
  if (settings.has_upgrade() || is_restored || !rng.chance(1, 6)) return;
  const std::uint64_t all = bits_of(0, settings.replicas);
  settings.balance_options = rng.chance(1, 2) ? all : rng.between(1, all);
}

}  // namespace atomix::sim
