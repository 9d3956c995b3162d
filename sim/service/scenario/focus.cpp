// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/focus.hpp"

#include "sim/service/scenario/knobs.hpp"

#include "instrumentation/probe.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <string>
#include <vector>

namespace atomix::sim {
namespace {

constexpr std::size_t starved_applier = 2;
static_assert(std::string_view{starvable_actors[starved_applier - 1]} == "applier");

/// A fault that starts the work in focus.
struct focus_cause {
  fault_kind kind;
  std::uint64_t longest_ms;
  fault_aim aim = fault_aim::target;
};

/// An item that is listed twice is drawn twice as often.
struct focus_recipe {
  std::string_view name;
  unsigned share;  ///< the share of the runs, relative to the other recipes
  std::vector<std::size_t> replicas = {};
  std::vector<std::size_t> clients = {};
  std::vector<focus_cause> causes = {};
  std::vector<probe> moments = {};
  std::vector<fault_kind> strikes = {};   ///< faults for these moments, besides `common_strikes`
  fault_aim partner = fault_aim::target;  ///< the other replica that takes part in the work
};

focus_recipe repair_recipe() {
  using enum fault_kind;
  using enum probe;
  focus_recipe recipe{.name = "repair", .share = 2, .partner = fault_aim::leader};
  recipe.replicas = {3, 3, 3, 5};
  recipe.clients = {1, 2, 3};
  recipe.causes = {
      {isolated, 3'000},
      {isolated, 3'000},
      {clogged, 3'000},
      {killed, 1'500},
      {damaged_file, 2'000, fault_aim::leader},
      {lost_file, 2'000}};
  recipe.moments = {
      leader_timed_out,
      leader_timed_out,
      snapshot_taken,
      snapshot_taken,
      damage_mended,
      damage_mended,
      follower_needs_disk,
      snapshot_loaded,
      election_won,
      log_cut};
  recipe.strikes = {
      damaged_file, damaged_file, damaged_file, lost_file, lost_file, transferred_leader, struck};
  return recipe;
}

/// Returns the recipes, in the order of `run_focus`.
const std::vector<focus_recipe>& focus_recipes() {
  using enum fault_kind;
  using enum probe;
  constexpr fault_aim leader = fault_aim::leader;
  // clang-format off
  static const std::vector<focus_recipe> all{
      {.name = "none", .share = 4},
      {.name = "forming", .share = 1, .replicas = {2, 3, 3, 4, 5}, .clients = {1, 2, 3},
       .causes = {{killed, 500}, {power_loss, 500}, {isolated, 1'000}, {one_way, 1'000},
                  {partial, 1'000}, {moved_member, 500}, {failed_sync, 500}},
       .moments = {cluster_founded, cluster_founded, cluster_founded, election_won,
                   vote_asked_of_newcomer, configuration_appended},
       .strikes = {power_loss, blackout, failed_sync, moved_member}},
      {.name = "members", .share = 4, .replicas = {3, 3, 4, 5, 5, 5}, .clients = {1, 2, 3},
       .causes = {{removed_member, 500}, {removed_member, 500}, {removed_member, 500},
                  {removed_member, 500}, {emptied_disk, 500}, {emptied_disk, 500},
                  {moved_member, 500}, {disk_put_back, 2'000}, {emptied_founder, 1'500},
                  {twin, 1'500}, {wrong_address, 1'500}, {replaced_member, 500}, {replaced_member, 500}},
       .moments = {joint_appended, joint_appended, joint_committed, configuration_appended,
                   configuration_committed, learner_becomes_voter, leader_is_removed, election_won},
       .strikes = {leader_sees_few, halves, partial, removed_member, hunted_leader,
                   transferred_leader},
       .partner = fault_aim::learner},
      {.name = "transfers", .share = 2, .replicas = {2, 3, 3, 4, 5}, .clients = {2, 3, 4},
       .causes = {{transferred_leader, 1'500}, {transferred_leader, 1'500}, {stopped, 300, leader},
                  {stopped, 300, leader}, {removed_member, 300, leader}, {slow_disk, 2'000, leader}},
       .moments = {transfer_begins, transfer_begins, timeout_now_sent, timeout_now_sent,
                   leadership_taken_over, proposal_waits_for_transfer, transfer_failed, election_won},
       .strikes = {isolated, clogged, killed, paused},
       .partner = fault_aim::successor},
      {.name = "snapshots", .share = 3, .replicas = {3, 3, 3, 5}, .clients = {2, 3, 4},
       .causes = {{isolated, 3'000}, {isolated, 3'000, leader}, {killed, 3'000}, {power_loss, 3'000},
                  {clogged, 3'000}, {emptied_disk, 300}, {damaged_snapshot, 6'000},
                  {older_snapshot, 1'000}},
       .moments = {snapshot_begun, snapshot_taken, follower_needs_snapshot, snapshot_sent,
                   snapshot_fetched, snapshot_installed, snapshot_installed, log_cut},
       .strikes = {power_loss, struck, slow_disk, hunted_leader},
       .partner = fault_aim::learner},
      {.name = "sessions", .share = 3, .replicas = {1, 3, 3, 3, 5}, .clients = {2, 3, 4},
       .causes = {{client_cut, 4'000}, {client_cut, 4'000}, {clients_cut, 4'000}, {client_paused, 4'000},
                  {isolated_leader, 1'500}, {killed, 500, leader}, {stopped, 500, leader},
                  {half_open, 1, leader}, {transferred_leader, 1'500}, {client_fading, 6'000}},
       .moments = {session_requested, session_confirmed, session_reattaches, session_reattaches,
                   session_close_begins, session_expired, session_gives_itself_up,
                   commands_still_on_their_way, events_sent_again, event_published,
                   bus_message_arrives},
       .strikes = {client_cut, client_cut, client_paused, isolated_leader, half_open,
                   client_reset, client_reset}},
      {.name = "one-type", .share = 2, .replicas = {1, 3, 3, 3}, .clients = {2, 3, 4, 6},
       .causes = {{client_cut, 4'000}, {client_cut, 4'000}, {client_paused, 4'000},
                  {isolated_leader, 1'500}, {killed, 1'500, leader}, {blackout, 300}},
       .moments = {event_published, event_published, time_written_when_idle, session_expired,
                   session_close_begins, saved_before_change, snapshot_taken, bus_message_arrives},
       .strikes = {client_cut, clients_cut, client_paused, killed, client_reset, client_reset}},
      // Never drawn, because runs with any other focus sometimes have access rules.
      {.name = "rules", .share = 0, .replicas = {1, 3, 3, 3, 5}, .clients = {1, 2, 3},
       .causes = {{client_cut, 4'000}, {isolated_leader, 1'500}, {killed, 1'500, leader},
                  {isolated, 3'000}, {blackout, 300}, {transferred_leader, 1'500}, {emptied_disk, 300},
                  {removed_member, 500}, {replaced_member, 500}},
       .moments = {event_published, session_expired, session_reattaches, snapshot_taken,
                   snapshot_installed, election_won},
       .strikes = {client_cut, client_reset, isolated_leader, power_loss}},
      repair_recipe(),
  };
  // clang-format on
  return all;
}

const focus_recipe& recipe_of(run_focus focus) {
  return focus_recipes()[static_cast<std::size_t>(focus)];
}

template <class Item>
Item draw_one_of(prng& rng, const std::vector<Item>& items) {
  return items[rng.below(items.size())];
}

fault_trigger draw_trigger(prng& rng, const focus_recipe& recipe, sim_duration longest) {
  fault_trigger trigger;
  // Some triggers wait for a probe of any part of the product.
  trigger.at =
      rng.chance(1, 8) ? static_cast<probe>(rng.below(probes)) : draw_one_of(rng, recipe.moments);
  trigger.skip = rng.chance(2, 3) ? 0 : rng.between(1, 2);
  // The delay ranges from less than one message to several round trips with syncs.
  if (rng.chance(1, 2)) trigger.delay = (50 * microsecond) << rng.below(10);
  // Most faults are short, so that a run has time for many episodes.
  const sim_duration brief = rng.between(50, 1'200) * millisecond;
  trigger.length = rng.chance(1, 8) ? longest : std::min(longest, brief);
  return trigger;
}

/// Draws a fault that waits for its trigger from the start of `cause` until a while after its end.
fault draw_strike(
    prng& rng, const focus_recipe& recipe, const fault& cause, const plan_limits& limits) {
  const auto& kinds = rng.chance(1, 2) ? recipe.strikes : common_strikes();
  const fault_kind kind = draw_one_of(rng, kinds);
  fault f = draw_fault(rng, kind, cause.start, limits);
  f.aim = draw_one_of<fault_aim>(
      rng, {fault_aim::source, fault_aim::source, fault_aim::leader, recipe.partner});
  const fault_trigger trigger = draw_trigger(rng, recipe, f.duration);
  // No replica takes part in this probe, so the fault must hit a client.
  if (trigger.at == probe::bus_message_arrives && !aims_at_client(kind)) {
    f.kind = fault_kind::client_reset;
    f.aim = fault_aim::source;
  }
  f.trigger = trigger;
  f.duration = std::min(cause.duration + 2 * second + trigger.length, limits.duration - f.start);
  return f;
}

/// Adds one episode to the plan, and returns how long its cause lasts.
sim_duration add_episode(
    prng rng, const focus_recipe& recipe, sim_time at, const plan_limits& limits, fault_plan& to) {
  const focus_cause drawn = draw_one_of(rng, recipe.causes);
  fault cause = draw_fault(rng, drawn.kind, at, limits);
  const std::uint64_t longest_ms = rng.between(drawn.longest_ms / 4 + 1, drawn.longest_ms);
  cause.duration = std::min(cause.duration, longest_ms * millisecond);
  cause.aim = drawn.aim;
  // The strikes come first, because the cause may reach their probe at once.
  for (std::uint64_t left = rng.between(1, 3); left > 0; --left)
    to.faults.push_back(draw_strike(rng, recipe, cause, limits));
  to.faults.push_back(cause);
  return cause.duration;
}

constexpr sim_duration lossy_ending = 2 * second;

/// The next change of leader or restart hides that a lost message is never sent again. So the last
/// episode has no such fault: the cluster recovers from its cause while many messages are lost.
void add_lossy_ending(
    prng rng, const focus_recipe& recipe, const plan_limits& limits, fault_plan& to) {
  const sim_time begin = limits.duration - lossy_ending;
  const focus_cause drawn = draw_one_of(rng, recipe.causes);
  const sim_duration lasts = std::min(lossy_ending, drawn.longest_ms * millisecond);
  fault cause = draw_fault(rng, drawn.kind, begin - lasts, limits);
  cause.duration = std::min(cause.duration, lasts);
  cause.start = begin - cause.duration;
  cause.aim = drawn.aim;
  to.faults.push_back(cause);
  to.faults.push_back(
      {.kind = fault_kind::lossy, .start = begin, .duration = lossy_ending, .detail = 3});
}

}  // namespace

const std::vector<fault_kind>& common_strikes() {
  using enum fault_kind;
  static const std::vector<fault_kind> all{
      isolated,
      one_way,
      leader_sees_few,
      partial,
      clogged,
      slow_link,
      half_open,
      killed,
      power_loss,
      blackout,
      struck,
      stopped,
      paused,
      slow_disk,
      failed_sync,
      failed_write,
      full_disk};
  return all;
}

std::string_view to_string(run_focus focus) {
  return recipe_of(focus).name;
}

absl::StatusOr<std::optional<run_focus>> parse_focus(std::string_view text) {
  if (text == "random") return std::optional<run_focus>{};
  std::string known = "random";
  for (std::size_t i = 0; i < focus_recipes().size(); ++i) {
    if (focus_recipes()[i].name == text) return std::optional{static_cast<run_focus>(i)};
    absl::StrAppend(&known, ", ", std::string{focus_recipes()[i].name});
  }
  return absl::InvalidArgumentError(
      absl::StrCat("No focus is called \"", std::string{text}, "\"; there are: ", known, "."));
}

run_focus draw_focus(prng rng) {
  std::vector<run_focus> lots;
  for (std::size_t i = 0; i < focus_recipes().size(); ++i)
    lots.insert(lots.end(), focus_recipes()[i].share, static_cast<run_focus>(i));
  return draw_one_of(rng, lots);
}

void draw_focus_size(prng rng, run_focus focus, std::size_t& replicas, std::size_t& clients) {
  if (focus == run_focus::none) return;
  if (replicas == 0) replicas = draw_one_of(rng, recipe_of(focus).replicas);
  if (clients == 0) clients = draw_one_of(rng, recipe_of(focus).clients);
}

void draw_focus_knobs(prng rng, run_focus focus, cluster_options& drawn) {
  if (focus == run_focus::snapshots || focus == run_focus::one_type || focus == run_focus::rules)
    drawn.snapshot_bytes = std::uint64_t{256} << rng.below(5);
  if (focus == run_focus::repair) drawn.snapshot_bytes = std::uint64_t{1'024} << rng.below(7);
  // The log is cut by whole segments.
  if (focus == run_focus::snapshots || focus == run_focus::repair)
    drawn.segment_bytes = segment_bytes_min;
  // Then a transfer is still under way when the next snapshots are taken.
  if (focus == run_focus::snapshots && prng{rng}.fork().chance(1, 2)) drawn.part_bytes = 256;
  if (focus != run_focus::sessions && focus != run_focus::one_type) return;
  drawn.session_timeout_ms = std::min<std::uint64_t>(drawn.session_timeout_ms, 2'500);
  if (drawn.slice_bytes == 0 && rng.chance(2, 3)) drawn.starved_actor = starved_applier;
}

// A late applier still has replies and events under way when a client has reconnected.
bool resets_during_bursts(run_focus focus, const cluster_options& drawn) {
  return focus == run_focus::sessions && drawn.starved_actor == starved_applier;
}

fault_plan draw_focus_faults(prng rng, run_focus focus, const plan_limits& limits, fault_plan mix) {
  if (focus == run_focus::none) return mix;
  // A cluster is formed once, at the start; the rest of that run keeps all faults of the mix.
  const bool is_forming = focus == run_focus::forming;
  const std::uint64_t eighths_kept = is_forming ? 8 : rng.below(3);
  fault_plan plan;
  for (const fault& f : mix.faults) {
    // Stalls, and what the operator does once, hardly disturb the episodes. A lost replica would
    // stop them.
    const bool is_single_act = needs_operator(f.kind) && f.duration <= millisecond;
    const bool stays = is_single_act || f.kind == fault_kind::client_stalled;
    const bool is_kept = stays || is_of_connecting(f.kind);
    if (!costs_replicas(f.kind) && (is_kept || rng.chance(eighths_kept, 8)))
      plan.faults.push_back(f);
  }
  sim_time end = is_forming ? std::min(limits.duration, 3 * millisecond) : limits.duration;
  if (!is_forming && limits.duration >= 4 * lossy_ending && rng.chance(1, 3)) {
    end -= 2 * lossy_ending;
    add_lossy_ending(rng.fork(), recipe_of(focus), limits, plan);
  }
  for (sim_time at = is_forming ? 0 : rng.between(500, 1'500) * millisecond; at < end;) {
    const sim_duration lasts = add_episode(rng.fork(), recipe_of(focus), at, limits, plan);
    at += is_forming ? rng.between(1, 3) * millisecond
                     : lasts / 2 + rng.between(700, 2'200) * millisecond;
  }
  std::erase_if(plan.faults, [&](const fault& f) { return !limits.kinds.contains(f.kind); });
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
  return plan;
}

}  // namespace atomix::sim
