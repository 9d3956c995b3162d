// SPDX-License-Identifier: Apache-2.0
#include "sim/service/scenario/drawn_scenario.hpp"

#include "sim/run/scenario/drawn_nodes.hpp"
#include "sim/service/scenario/aimed_faults.hpp"
#include "sim/service/scenario/combinations.hpp"
#include "sim/service/scenario/drawn_calls.hpp"
#include "sim/service/scenario/drawn_distance.hpp"
#include "sim/service/scenario/file_damage.hpp"
#include "sim/service/scenario/focus.hpp"
#include "sim/service/scenario/knobs.hpp"
#include "sim/service/workload/catalog.hpp"
#include "sim/world/engine/random_delay.hpp"
#include "sim/world/plans/added_faults.hpp"
#include "sim/world/plans/fault_gap.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

namespace atomix::sim {
namespace {

void draw_cluster(prng rng, const scenario_limits& limits, cluster_options& drawn) {
  drawn.replicas = limits.nodes;
  drawn.clients = limits.clients;
  drawn.disks_lie = limits.disks_lie;
  drawn.disks = limits.disks;
  drawn.drift_ppm = std::uint64_t{100} << rng.below(7);
  const auto scale = static_cast<unsigned>(rng.between(1, 3));
  drawn.timing.election_ticks = 20 * scale;
  drawn.timing.heartbeat_ticks = 4 * scale;
}

/// Draws the replicas that are healed in the end: all in half of the cases, and otherwise a
/// majority.
std::uint64_t draw_core(prng rng, std::size_t replicas) {
  if (rng.chance(1, 2)) return ~std::uint64_t{0};
  std::uint64_t core = (std::uint64_t{1} << replicas) - 1;
  for (std::size_t left = (replicas - 1) / 2; left > 0; --left)
    core &= ~(std::uint64_t{1} << rng.below(replicas));
  return core | (rng.next() << 32U);
}

/// Draws the replicas that clients are not told of. Clients can learn of these only from a replica
/// that is up, so one that they know must be in the core.
std::uint64_t draw_untold(prng rng, const scenario& s) {
  const cluster_options& settings = cluster_of(s);
  if (rng.chance(1, 2)) return 0;
  const std::uint64_t all = (std::uint64_t{1} << settings.replicas) - 1;
  // In half of the cases, clients are told of a single replica.
  const std::uint64_t one = std::uint64_t{1} << rng.below(settings.replicas);
  const std::uint64_t untold = all & (rng.chance(1, 2) ? ~one : rng.next());
  return (settings.core & all & ~untold) == 0 ? 0 : untold;
}

/// Adds a permanent fault of a minority, after the cluster has recovered from all others and with
/// time left to recover again. Returns whether it added one.
bool strike_minority(scenario& drawn, const scenario_limits& limits, prng& rng) {
  const std::optional<sim_time> over = drawn.faults.end();
  if (!over) return false;
  const sim_time start = *over + time_to_find_back + rng.between(0, 1'000) * millisecond;
  if (start + time_to_find_back + 2 * second > limits.time) return false;
  const auto one =
      draw_lasting_fault(rng, {limits.time, limits.nodes, limits.clients, limits.kinds}, start);
  if (!one) return false;
  drawn.faults.faults.push_back(*one);
  // With this timeout, sessions outlive the fault, whichever process it hits.
  if (rng.chance(1, 2)) cluster_of(drawn).session_timeout_ms = 10'000;
  return true;
}

/// Draws the disks and programs with which the replicas begin.
void draw_beginning(
    const world& w, const scenario_limits& limits, bool may_be_old, scenario& drawn) {
  cluster_options& settings = cluster_of(drawn);
  // No program of format 1 had versions of types.
  if (settings.before.term != 0 && !limits.has_versions && !limits.has_upgrade)
    settings.format_1 = w.rng_for("format").below(2);
  // Forming a cluster needs all replicas, so then all of them must come back in the end.
  const bool all_come_back = drawn.faults.end().has_value();
  if (settings.focus == run_focus::forming || (all_come_back && w.rng_for("blank").chance(1, 6))) {
    settings.blank = 1;
    settings.before = {};
    settings.format_1 = 0;
    settings.core = ~std::uint64_t{0};
  }
  // Some replicas begin with an older version. Calls that need a newer feature are refused until
  // all have it.
  prng programs = w.rng_for("older programs");
  const bool is_format_1 = settings.format_1 != 0;
  const std::uint64_t all = (std::uint64_t{1} << settings.replicas) - 1;
  if (limits.has_upgrade
      || (all_come_back && may_be_old && programs.chance(1, is_format_1 ? 3 : 6))) {
    const std::uint64_t some = programs.between(1, all);
    settings.older_programs = limits.has_upgrade || programs.chance(1, 2) ? all : some;
    settings.older_types = limits.has_upgrade || is_format_1 || programs.chance(1, 2) ? 1 : 0;
    settings.core = ~std::uint64_t{0};
    draw_upgrade(w.rng_for("upgrade steps"), limits.time, settings);
  }
  if (may_be_old || limits.has_upgrade) draw_finish(w.rng_for("finish"), settings);
}

/// A server with a new name needs a rule to join, unless all members share a certificate.
void draw_access_rules(prng rng, scenario& drawn) {
  cluster_options& settings = cluster_of(drawn);
  if (settings.focus == run_focus::rules) {
    settings.format_1 = settings.older_programs = settings.older_types = 0;
    settings.rollbacks = 0;
  } else if (!rng.chance(1, 5) || settings.has_upgrade()) {
    return;
  }
  const bool has_newcomers = std::ranges::any_of(drawn.faults.faults, [](const fault& f) {
    return f.kind == fault_kind::removed_member || needs_operator(f.kind);
  });
  const bool shares = has_newcomers || rng.chance(1, 4);
  settings.access_rules = shares ? shared_certificate : own_certificates;
}

/// Draws a small quota or small disks; the disks above all if members die permanently. The checks
/// of upgrades, tenants, tiny types and restores count on calls that succeed.
void draw_space(prng rng, bool has_dead_members, scenario& s) {
  cluster_options& drawn = cluster_of(s);
  if (drawn.has_upgrade() || drawn.has_rules() || drawn.tiny_limits != 0) return;
  if (s.faults.has(fault_kind::restored_backup) || s.faults.has(fault_kind::recovered_disk)) return;
  // What the planned calls leave in the state must fit into half of the space.
  const std::uint64_t least = 48 * s.calls.size();
  if (!rng.chance(1, has_dead_members ? 3 : 9) || least > 160U << 10U) return;
  drawn.space_bytes = std::max(least, rng.between(64, 80) << 10U);
  const std::uint64_t all = bits_of(0, drawn.replicas);
  if (rng.chance(has_dead_members ? 5 : 2, 6))
    drawn.small_disks = rng.chance(1, 3) ? all : rng.between(1, all);
  drawn.segment_bytes = std::min<std::uint64_t>(drawn.segment_bytes, 16U << 10U);
  // Large values in tiny pieces would take too long.
  drawn.slice_bytes = drawn.part_bytes = 0;
  drawn.calls_bytes_max = cluster_options{}.calls_bytes_max;
  drawn.constants.at(static_cast<std::size_t>(constant::paced_window_bytes)) = 0;
}

/// Runs with a fault-free window get no focus: its faults would fill the window.
run_focus focus_of(const world& w, const scenario_limits& limits, bool is_quiet) {
  if (limits.focus) return *limits.focus;
  const bool has_most_kinds = limits.kinds.size() > all_fault_kinds().size() / 2;
  return has_most_kinds && !is_quiet ? draw_focus(w.rng_for("focus")) : run_focus::none;
}

/// Draws the values that the limits leave open.
void complete(scenario_limits& limits, prng size) {
  const std::uint64_t nodes = size.below(8);
  const std::uint64_t clients = size.between(1, 6);
  // Five replicas are as likely as all other sizes together, because most clusters have five.
  if (limits.nodes == 0) limits.nodes = nodes == 0 || size.chance(1, 2) ? 5 : nodes;
  if (limits.clients == 0) limits.clients = limits.has_calls || limits.has_processes ? clients : 1;
  if (limits.programs == 0) {
    limits.programs = catalog().programs.size() - catalog().added;
  } else if (limits.kinds.size() == all_fault_kinds().size()) {
    // Tests of users' machines have an operator only if they name its faults.
    std::erase_if(limits.kinds, needs_operator);
    std::erase_if(limits.kinds, needs_naming);
    for (const fault_kind kind : known_fault_kinds())
      if (limits.has_processes && needs_processes(kind)) limits.kinds.insert(kind);
  }
  // An upgrade needs all members, and so do programs that embed them.
  if (limits.has_upgrade || limits.embeds_replicas) std::erase_if(limits.kinds, costs_replicas);
}

void follow_plan(scenario_limits& limits) {
  limits.nodes = limits.plan->world().servers;
  limits.clients = limits.plan->world().clients;
  limits.time = limits.plan->world().time;
  limits.kinds.clear();
  limits.focus = run_focus::none;
}

fault_plan draw_faults(
    const world& w, const scenario_limits& limits, run_focus focus, sim_duration time) {
  const plan_limits plan{time, limits.nodes, limits.clients, limits.kinds};
  fault_plan drawn;
  if (limits.plan) {
    drawn = limits.plan->faults(w.rng_for("faults"));
  } else {
    drawn = draw_fault_plan(w.rng_for("faults"), plan);
    if (limits.has_processes) add_process_faults(w.rng_for("process faults"), plan, drawn);
    drawn = draw_focus_faults(w.rng_for("focus faults"), focus, plan, std::move(drawn));
    add_to_cluster_plan(w.rng_for("added faults"), plan, limits.time, drawn);
  }
  if (limits.has_processes || !limits.user_nodes.empty() || limits.steps) {
    const fault_pools pools{
        {limits.nodes, limits.clients, limits.user_nodes}, limits.has_processes};
    add_faults_of_users(w, pools, plan, limits.steps.get(), drawn);
  }
  return drawn;
}

/// Whether no frame of the run is lost, repeated or overtaken within its connection. Together with
/// the runs that draw no such fault, this holds for more than half of ours.
bool has_only_tcp(const world& w, const scenario_limits& limits, bool own_programs) {
  return !own_programs && !limits.plan && limits.kinds.size() > 4 && w.rng_for("tcp").chance(2, 5);
}

/// Adapts the knobs to the faults that were drawn.
void fit_to_faults(prng rng, scenario& drawn) {
  cluster_options& settings = cluster_of(drawn);
  using enum fault_kind;
  const auto has = std::bind_front(&fault_plan::has, &drawn.faults);
  // This constant shapes the state, and a recovery replays the log on a thread that lacks it.
  if (has(recovered_disk))
    settings.constants.at(static_cast<std::size_t>(constant::removal_spans_max)) = 0;
  // A window that is smaller than a request would cost several round trips on a long link.
  if (drawn.faults.faults.size() == 1 && is_distance(drawn.faults.faults.front().kind))
    settings.constants.at(static_cast<std::size_t>(constant::paced_window_bytes)) = 0;
  if (!has(changed_state)) return;
  settings.compare_ms = std::min<std::uint64_t>(settings.compare_ms, 300);
  settings.compared_bytes = rng.between(1'000, 8'000);
}

/// Draws the network, and the knobs and past of the cluster.
void draw_settings(
    const world& w, const scenario_limits& limits, bool own_programs, scenario& drawn) {
  cluster_options& settings = cluster_of(drawn);
  draw_cluster(w.rng_for("cluster"), limits, settings);
  drawn.network = draw_network(w.rng_for("network"));
  if (has_only_tcp(w, limits, own_programs))
    drawn.network = {drawn.network.base, drawn.network.tail};
  draw_knobs(w.rng_for("knobs"), drawn.network, settings);
  if (!own_programs) draw_constants(w.rng_for("constants"), drawn.network, settings);
  // Clients allow for clocks that differ by a tenth (`session_lease`); these clocks differ by up to
  // half of that.
  if (w.rng_for("drift").chance(1, 6)) settings.drift_ppm = 25'000;
  settings.before = cluster_age::draw(w.rng_for("earlier life"));
  const bool may_lose_power = limits.kinds.contains(fault_kind::power_loss);
  if (may_lose_power && w.rng_for("cut starts").chance(1, 3)) settings.starts_until_cut = 4;
  // Snapshots are taken anywhere from every few entries to hardly ever.
  if (auto rng = w.rng_for("snapshots"); rng.chance(3, 4))
    settings.snapshot_bytes = std::uint64_t{256} << rng.below(10);
  if (!own_programs) draw_session_limits(w.rng_for("session limits"), settings);
  if (!own_programs) draw_extremes(w.rng_for("extremes"), settings);
  if (own_programs) draw_slices(w.rng_for("slices"), settings);
  if (!own_programs || limits.has_upgrade) draw_comparison(w.rng_for("comparison"), settings);
  draw_focus_knobs(w.rng_for("focus knobs"), settings.focus, settings);
}

}  // namespace

scenario draw_scenario(scenario_limits limits) {
  const world w{limits.seed};
  if (limits.plan) follow_plan(limits);
  if (limits.steps) limits.nodes = limits.steps->world().servers;
  if (limits.steps) limits.clients = limits.steps->world().clients;
  const bool own_programs = limits.programs != 0;
  // Some runs have no faults after the first quarter, to show what goes wrong by itself.
  prng lulls = w.rng_for("quiet");
  const bool may_be_quiet =
      lulls.chance(1, 6) && !limits.has_upgrade && !limits.plan && !limits.steps;
  scenario drawn = cluster_scenario();
  cluster_options& settings = cluster_of(drawn);
  drawn.nodes = limits.user_nodes;
  limits.focus = settings.focus = focus_of(w, limits, may_be_quiet);
  draw_focus_size(w.rng_for("focus size"), settings.focus, limits.nodes, limits.clients);
  complete(limits, w.rng_for("size"));
  drawn.seed = limits.seed;
  drawn.time = limits.time;
  draw_settings(w, limits, own_programs, drawn);
  const bool quiet = may_be_quiet && settings.focus == run_focus::none;
  drawn.faults = draw_faults(w, limits, settings.focus, quiet ? limits.time / 4 : limits.time);
  const bool is_free = !own_programs && !limits.plan && !limits.steps;
  const plan_limits whole{limits.time, limits.nodes, limits.clients, limits.kinds};
  if (has_only_tcp(w, limits, own_programs)) {
    std::erase_if(drawn.faults.faults, [](const fault& f) {
      return f.kind == fault_kind::lossy && !f.is_step;
    });
  }
  if (is_free) leave_gap(w.rng_for("gap"), limits.time, drawn.faults);
  if (own_programs && !limits.plan && !limits.steps)
    leave_gap_for_users(w.rng_for("gap"), limits.time, drawn.faults);
  draw_file_damage(w.rng_for("mending"), limits, {own_programs, quiet}, drawn);
  if (is_free && !quiet) add_aimed_faults(w.rng_for("aimed faults"), whole, drawn.faults);
  prng lasting = w.rng_for("lasting");
  const bool struck = quiet && lasting.chance(2, 3) && strike_minority(drawn, limits, lasting);
  if (drawn.faults.has(fault_kind::hunted_leader))
    draw_short_appends(w.rng_for("short appends"), drawn.network, settings);
  settings.core = draw_core(w.rng_for("core"), limits.nodes);
  // Replacing a member, or forming a new cluster, needs a majority of the others, so all are
  // healed.
  if (std::ranges::any_of(drawn.faults.faults, changes_members, &fault::kind))
    settings.core = ~std::uint64_t{0};
  if (limits.plan || limits.steps || limits.embeds_replicas) settings.core = ~std::uint64_t{0};
  draw_beginning(w, limits, !quiet && !own_programs && !limits.plan, drawn);
  if (!own_programs && !limits.plan) draw_access_rules(w.rng_for("access rules"), drawn);
  if (is_free && !quiet) draw_combinations(w.rng_for("combinations"), whole, drawn);
  settings.untold = draw_untold(w.rng_for("untold"), drawn);
  if (is_free && !quiet && settings.focus == run_focus::none)
    draw_steady_distance(w.rng_for("distance"), limits.kinds, drawn);
  spare_clocks_of_majorities(drawn);
  fit_to_faults(w.rng_for("fit"), drawn);
  if (limits.has_calls) drawn.calls = draw_calls(w, limits, drawn, !own_programs);
  if (settings.format_1 != 0 && !own_programs && !leave_first_types(drawn.calls))
    settings.format_1 = 0;
  if (resets_during_bursts(settings.focus, settings))
    add_resets_during_bursts(w.rng_for("resets"), whole, drawn.calls, drawn.faults);
  // In half of the quiet runs, clients are silent too from the middle on. Only timers act then.
  if (quiet && !struck && lulls.chance(1, 2)) {
    std::erase_if(drawn.calls, [&](const planned_call& c) { return c.at > limits.time / 2; });
  } else if (is_free) {
    draw_space(w.rng_for("space"), struck, drawn);
  }
  return drawn;
}

}  // namespace atomix::sim
