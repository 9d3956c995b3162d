// SPDX-License-Identifier: Apache-2.0
/// \file The knobs of a simulated cluster: its sizes, limits and timeouts. Scenario files name
/// them, runs draw them, and shrinkers reset them to their defaults.
#pragma once

#include "sim/service/cluster/cluster.hpp"
#include "sim/world/network/links.hpp"

#include "raft/base/prng.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace atomix::sim {

inline constexpr std::uint64_t segment_bytes_min = 4U << 10U;

/// Calls `visit(name, number)` for each knob, always in this order.
template <class Options, class Visit>
void each_knob(Options& o, Visit visit) {
  visit("election_ticks", o.timing.election_ticks);
  visit("heartbeat_ticks", o.timing.heartbeat_ticks);
  visit("append_bytes_max", o.timing.append_bytes_max);
  visit("inflight_bytes_max", o.timing.inflight_bytes_max);
  visit("cache_bytes_max", o.timing.cache_bytes_max);
  visit("session_timeout_ms", o.session_timeout_ms);
  visit("segment_bytes", o.segment_bytes);
  visit("replies_max", o.sessions.replies_max);
  visit("events_max", o.sessions.events_max);
  visit("calls_bytes_max", o.calls_bytes_max);
  visit("frame_bytes_max", o.frame_bytes_max);
  visit("earlier_term", o.before.term);
  visit("earlier_ms", o.before.time_ms);
  visit("untold", o.untold);
  visit("format_1", o.format_1);
  visit("blank", o.blank);
  visit("older_programs", o.older_programs);
  visit("starts_until_cut", o.starts_until_cut);
  visit("grain_ns", o.grain);
  visit("step_ns", o.step);
  visit("clients_reopen", o.clients_reopen);
  visit("snapshot_bytes", o.snapshot_bytes);
  visit("slice_bytes", o.slice_bytes);
  visit("part_bytes", o.part_bytes);
  visit("container_entries", o.container_entries);
  visit("tiny_limits", o.tiny_limits);
  visit("storage_steps", o.storage_steps);
  visit("core_rounds", o.core_rounds);
  visit("scripted_drill", o.scripted_drill);
  visit("older_types", o.older_types);
  visit("upgrade_ms", o.upgrade_ms);
  visit("rollbacks", o.rollbacks);
  visit("finish", o.finish);
  visit("compare_ms", o.compare_ms);
  visit("compared_bytes", o.compared_bytes);
  visit("machine_thread", o.machine_thread);
  visit("access_rules", o.access_rules);
  visit("member_readers", o.member_readers);
  visit("audit_rounds", o.audit_rounds);
  visit("scrub_ms", o.scrub_ms);
  visit("quiet_rounds", o.quiet_rounds);
  visit("balance_options", o.balance_options);
  visit("storage_cuts", o.storage_cuts);
}

[[nodiscard]] std::vector<std::uint64_t> knob_values(const cluster_options& o);
[[nodiscard]] std::size_t count_of_knobs();
/// Whether the timeouts of `o` are consistent, and no number is large enough to overflow.
[[nodiscard]] bool are_sound(const cluster_options& o);
/// Resets knob number `which`, in the order of `each_knob`, to its default.
void make_usual(cluster_options& o, std::size_t which);

/// Draws the knobs by swarm testing (Groce et al., ISSTA 2012): half of all runs use the defaults,
/// and in the others each knob is turned down with a chance of one half. Appends get very small
/// only on fast networks: after the faults, a lagging follower must catch up within the time that
/// the checks allow.
void draw_knobs(prng chance, const link_quality& network, cluster_options& drawn);
/// For runs that repeatedly strike the leader: allows one entry in each append, so that leaders
/// fall between two entries and followers' logs end differently (paper figure 8). This applies only
/// on fast networks, as in `draw_knobs`.
void draw_short_appends(prng chance, const link_quality& network, cluster_options& drawn);
/// Draws small limits for sessions. Use this only with programs that tolerate refused calls.
void draw_session_limits(prng chance, cluster_options& drawn);
/// Draws settings for states that the defaults reach only after much data or time: snapshots in
/// many slices and parts, large containers, resource limits, sessions that end at any delay, and
/// the drills.
void draw_extremes(prng chance, cluster_options& drawn);
/// Draws settings that split snapshots into many slices. Users' machines get no other extremes.
void draw_slices(prng chance, cluster_options& drawn);
/// Draws how often replicas compare their states, the size of the slices, and whether there are
/// quiet rounds.
void draw_comparison(prng chance, cluster_options& drawn);
/// Draws how fast the older versions are replaced in a run of this length, and which are rolled
/// back.
void draw_upgrade(prng chance, sim_duration time, cluster_options& drawn);
/// Draws when the operator finishes the upgrade, if the run has one.
void draw_finish(prng chance, cluster_options& drawn);

}  // namespace atomix::sim
