// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/knobs.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace atomix::sim {
namespace {

constexpr sim_duration near_by = 400 * microsecond;
// Runs with a coarser grain of time get no tiny appends. One entry per append takes a hop each, and
// a hop takes at least a grain; clients would then wait for each other, not for a fault.
constexpr sim_duration fine_grain = millisecond;
constexpr std::uint64_t some_entries = 2U << 10U;

/// Returns `least` times a power of `factor`. All `steps` powers are equally likely.
std::uint64_t draw_step(prng& rng, std::uint64_t least, std::uint64_t factor, unsigned steps) {
  for (std::uint64_t step = rng.below(steps); step > 0; --step)
    least *= factor;
  return least;
}

}  // namespace

std::vector<std::uint64_t> knob_values(const cluster_options& o) {
  std::vector<std::uint64_t> values;
  each_knob(o, [&](const number_field&, const auto& number) { values.push_back(number); });
  return values;
}

bool are_sound(const cluster_options& o) {
  return o.grain > 0 && o.timing.heartbeat_ticks > 0
         && 2 * o.timing.heartbeat_ticks <= o.timing.election_ticks
         && ((o.before.term | o.before.time_ms) >> 62U) == 0;
}

void make_usual(cluster_options& o, std::size_t which) {
  const std::vector<std::uint64_t> usual = knob_values(cluster_options{});
  std::size_t at = 0;
  each_knob(o, [&]<class Number>(const number_field&, Number& number) {
    if (at == which) number = static_cast<Number>(usual[at]);
    ++at;
  });
}

void draw_knobs(prng rng, const link_quality& network, cluster_options& drawn) {
  prng other = rng;  // a copy, so that the other draws do not depend on this one
  static_cast<void>(other.next());
  drawn.clients_reopen = other.below(2);
  drawn.session_timeout_ms = draw_step(rng, 2'500, 2, 3);
  if (rng.chance(1, 2)) return;
  const bool near = network.base <= near_by;
  const auto turned = [&] {
    return rng.chance(1, 2);
  };
  if (turned()) drawn.segment_bytes = draw_step(rng, segment_bytes_min, 2, 3);
  // An append holds one entry, up to five, or up to twenty; one append is in flight, or a few.
  const std::uint64_t least = near ? 1 : some_entries;
  if (turned()) drawn.timing.append_bytes_max = draw_step(rng, least, near ? 24 : 2, 3);
  if (turned()) drawn.timing.inflight_bytes_max = draw_step(rng, least, near ? 24 : 2, 3);
  if (turned()) drawn.timing.cache_bytes_max = draw_step(rng, 1, 16, 4);
  if (turned()) drawn.grain = draw_step(rng, 100 * microsecond, 7, 3);
  if (drawn.grain > fine_grain) {
    auto& t = drawn.timing;
    t.append_bytes_max = std::max(t.append_bytes_max, some_entries);
    t.inflight_bytes_max = std::max(t.inflight_bytes_max, some_entries);
  }
  if (turned()) drawn.step = draw_step(rng, 5 * microsecond, 5, 3);
  // Not with reordering: calls that overtake each other are repeated only after 2 s, and would seem
  // late.
  const bool small_frames = turned() && network.reordered_ppm == 0;
  if (small_frames) drawn.frame_bytes_max = draw_step(rng, 1, 64, 3);
  if (!turned()) return;
  // The timeout is so short that a slow sync costs an election, or so long that clients give up
  // first.
  const bool hasty = near && turned();
  drawn.timing.election_ticks = static_cast<unsigned>(hasty ? rng.between(5, 12) : 100);
  drawn.timing.heartbeat_ticks = static_cast<unsigned>(hasty ? rng.between(1, 2) : 20);
}

void draw_short_appends(prng rng, const link_quality& network, cluster_options& drawn) {
  const bool fast = network.base <= near_by && drawn.grain <= fine_grain;
  if (fast && rng.chance(1, 2)) drawn.timing.append_bytes_max = 1;
}

void draw_session_limits(prng rng, cluster_options& drawn) {
  if (rng.chance(1, 2)) return;
  if (rng.chance(1, 2)) drawn.sessions.replies_max = draw_step(rng, 8, 4, 3);
  if (rng.chance(1, 2)) drawn.sessions.events_max = draw_step(rng, 4, 8, 3);
  // The limit allows a few calls at once, but is low enough that a leak reaches it soon.
  if (rng.chance(1, 2)) drawn.calls_bytes_max = draw_step(rng, 1U << 10U, 8, 2);
}

void draw_extremes(prng rng, cluster_options& drawn) {
  const bool has_large_containers = rng.chance(1, 8);
  if (has_large_containers) {
    drawn.container_entries = draw_step(rng, 48, 2, 2);
    drawn.snapshot_bytes = std::min<std::uint64_t>(drawn.snapshot_bytes, 4U << 10U);
  }
  // A state of more than 32 slices goes to the helper thread.
  if (has_large_containers || rng.chance(1, 8)) drawn.slice_bytes = draw_step(rng, 4, 4, 3);
  if (rng.chance(1, 3)) drawn.part_bytes = draw_step(rng, 256, 4, 2);
  if (rng.chance(1, 8)) drawn.tiny_limits = 1;
  // Tiny slices take so many messages that a late actor would never finish a snapshot.
  if (prng own = rng.fork(); drawn.slice_bytes == 0 && own.chance(1, 3))
    drawn.starved_actor = own.between(1, starvable_actors.size());
  if (rng.chance(1, 10)) drawn.session_timeout_ms = draw_step(rng, 500, 2, 2);
  if (rng.chance(1, 4)) drawn.storage_steps = 80;
  if (rng.chance(1, 4)) drawn.core_rounds = 500;
  if (rng.chance(1, 8) && drawn.grain <= fine_grain) drawn.machine_thread = 1;
  if (rng.chance(1, 10)) drawn.scripted_drill = rng.below(2) == 0 ? drill_of_reads : drill_of_kinds;
  if (rng.chance(1, 4)) drawn.member_readers = rng.below(512) | 1U;
  if (rng.chance(1, 3)) drawn.audit_rounds = 16;
}

void draw_constants(prng rng, const link_quality& network, cluster_options& drawn) {
  if (rng.chance(1, 3)) return;
  for (std::size_t i = 0; i < drawn.constants.size(); ++i) {
    const constant_range& range = range_of_constant(i);
    const std::uint64_t value = rng.between(range.least, range.most);
    if (rng.chance(1, 2)) drawn.constants.at(i) = rng.chance(1, 3) ? range.least : value;
  }
  // Each part costs a round trip, and one that is overtaken breaks its connection.
  if (network.harms_frames() || network.base > near_by || drawn.grain > fine_grain) {
    for (const constant each : {constant::paced_window_bytes, constant::paced_idle_ms})
      drawn.constants.at(static_cast<std::size_t>(each)) = 0;
  }
}

void draw_slices(prng rng, cluster_options& drawn) {
  if (!rng.chance(1, 4)) return;
  drawn.slice_bytes = draw_step(rng, 4, 4, 3);
  drawn.snapshot_bytes = std::min<std::uint64_t>(drawn.snapshot_bytes, 4U << 10U);
}

void draw_comparison(prng rng, cluster_options& drawn) {
  if (!rng.chance(1, 4)) return;
  drawn.compare_ms = draw_step(rng, 50, 3, 2);
  drawn.compared_bytes = draw_step(rng, 1, 20, 3);
}

void draw_upgrade(prng rng, sim_duration time, cluster_options& drawn) {
  const bool goes_back = rng.chance(1, 2);
  if (goes_back) drawn.rollbacks = rng.between(1, drawn.older_programs);
  // A rollback and a second upgrade must fit into the run, too.
  const std::uint64_t parts = draw_step(rng, goes_back ? 3 : 1, 2, 2);
  drawn.upgrade_ms = std::max<std::uint64_t>(time / millisecond / parts, 1);
}

void draw_finish(prng rng, cluster_options& drawn) {
  if (!drawn.has_upgrade() || rng.chance(3, 5)) return;
  drawn.finish = rng.chance(1, 2) ? finish_after_faults : finish_never;
}

}  // namespace atomix::sim
