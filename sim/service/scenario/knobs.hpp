// SPDX-License-Identifier: Apache-2.0
/// \file The knobs of a simulated cluster: its sizes, limits and timeouts. Scenario files name
/// them, runs draw them, and shrinkers reset them to their defaults.
#pragma once

#include "sim/service/cluster/cluster_options.hpp"
#include "sim/world/network/links.hpp"

#include "raft/base/prng.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace atomix::sim {

inline constexpr std::uint64_t segment_bytes_min = 4U << 10U;

/// Calls `visit(field, number)` for each knob, always in this order.
template <class Options, class Visit>
void each_knob(Options& o, Visit visit) {
  constexpr std::uint64_t all_replicas = (1U << hosts_max) - 1;
  constexpr std::uint64_t duration_max_ms = duration_max / millisecond;
  visit({"election_ticks", 5, 200}, o.timing.election_ticks);
  visit({"heartbeat_ticks", 1, 100}, o.timing.heartbeat_ticks);
  visit({"append_bytes_max", 0, no_limit}, o.timing.append_bytes_max);
  visit({"inflight_bytes_max", 0, no_limit}, o.timing.inflight_bytes_max);
  visit({"cache_bytes_max", 0, no_limit}, o.timing.cache_bytes_max);
  // Sessions must expire within the calm end.
  visit({"session_timeout_ms", 500, 20'000}, o.session_timeout_ms);
  visit({"segment_bytes", segment_bytes_min, 1U << 30U}, o.segment_bytes);
  visit({"replies_max", 1, no_limit}, o.sessions.replies_max);
  visit({"events_max", 4, no_limit}, o.sessions.events_max);
  visit({"calls_bytes_max", 1U << 10U, no_limit}, o.calls_bytes_max);
  visit({"frame_bytes_max", 0, no_limit}, o.frame_bytes_max);
  visit({"earlier_term", 0, (std::uint64_t{1} << 62U) - 1}, o.before.term);
  visit({"earlier_ms", 0, (std::uint64_t{1} << 62U) - 1}, o.before.time_ms);
  visit({"untold", 0, all_replicas}, o.untold);
  visit({"format_1", 0, 1}, o.format_1);
  visit({"blank", 0, 1}, o.blank);
  visit({"older_programs", 0, all_replicas}, o.older_programs);
  visit({"starts_until_cut", 0, no_limit}, o.starts_until_cut);
  visit(grain_field, o.grain);
  visit(step_field, o.step);
  visit({"clients_reopen", 0, 1}, o.clients_reopen);
  visit({"snapshot_bytes", 0, std::uint64_t{1} << 62U}, o.snapshot_bytes);
  visit({"slice_bytes", 0, 1U << 20U}, o.slice_bytes);
  visit({"part_bytes", 0, 1U << 20U}, o.part_bytes);
  visit({"container_entries", 0, 10'000}, o.container_entries);
  visit({"tiny_limits", 0, 1}, o.tiny_limits);
  visit({"storage_steps", 0, 10'000}, o.storage_steps);
  visit({"core_rounds", 0, 100'000}, o.core_rounds);
  visit(named_field("scripted_drill", drill_names), o.scripted_drill);
  visit({"older_types", 0, 1}, o.older_types);
  visit({"upgrade_ms", 1, duration_max_ms}, o.upgrade_ms);
  visit({"rollbacks", 0, all_replicas}, o.rollbacks);
  visit(named_field("finish", finish_names), o.finish);
  visit({"compare_ms", 50, duration_max_ms}, o.compare_ms);
  visit({"compared_bytes", 1, 4U << 20U}, o.compared_bytes);
  visit({"machine_thread", 0, 1}, o.machine_thread);
  visit({"access_rules", 0, shared_certificate}, o.access_rules);
  visit({"member_readers", 0, 511}, o.member_readers);
  visit({"audit_rounds", 0, 1'000}, o.audit_rounds);
  visit({"scrub_ms", 1, duration_max_ms}, o.scrub_ms);
  visit({"balance_options", 0, all_replicas}, o.balance_options);
  visit({"storage_cuts", 0, 1}, o.storage_cuts);
  visit({"starved_actor", 0, starvable_actors.size()}, o.starved_actor);
  visit({"space_bytes", 0, 1U << 20U}, o.space_bytes);
  visit({"small_disks", 0, all_replicas}, o.small_disks);
  for (std::size_t i = 0; i < o.constants.size(); ++i)
    visit({range_of_constant(i).name, 0, range_of_constant(i).most}, o.constants.at(i));
}

[[nodiscard]] std::vector<std::uint64_t> knob_values(const cluster_options& o);
/// Whether the timeouts of `o` are consistent, and no number is large enough to overflow.
[[nodiscard]] bool are_sound(const cluster_options& o);
/// Resets knob number `which`, in the order of `each_knob`, to its default.
void make_usual(cluster_options& o, std::size_t which);

/// Draws the knobs by swarm testing (Groce et al., ISSTA 2012): half of all runs use the defaults,
/// and in the others each knob is turned down with a probability of one half. Appends get very
/// small only on fast networks: after the faults, a lagging follower must catch up within the time
/// that the checks allow.
void draw_knobs(prng rng, const link_quality& network, cluster_options& drawn);
/// For runs that repeatedly strike the leader: allows one entry in each append, so that leaders
/// fall between two entries and followers' logs end differently (paper figure 8). This applies only
/// on fast networks, as in `draw_knobs`.
void draw_short_appends(prng rng, const link_quality& network, cluster_options& drawn);
/// Draws small limits for sessions. Use this only with programs that tolerate refused calls.
void draw_session_limits(prng rng, cluster_options& drawn);
/// Draws settings for states that the defaults reach only after much data or time: snapshots in
/// many slices and parts, large containers, resource limits, sessions that end at any delay, and
/// the drills.
void draw_extremes(prng rng, cluster_options& drawn);
/// Draws small values for the constants of the product, again by swarm testing.
void draw_constants(prng rng, const link_quality& network, cluster_options& drawn);
/// Draws settings that split snapshots into many slices. Users' machines get no other extremes.
void draw_slices(prng rng, cluster_options& drawn);
/// Draws how often replicas compare their states, and the size of the slices.
void draw_comparison(prng rng, cluster_options& drawn);
/// Draws how fast the older versions are replaced in a run of this length, and which are rolled
/// back.
void draw_upgrade(prng rng, sim_duration time, cluster_options& drawn);
/// Draws when the operator finishes the upgrade, if the run has one.
void draw_finish(prng rng, cluster_options& drawn);

}  // namespace atomix::sim
