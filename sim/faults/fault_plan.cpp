// SPDX-License-Identifier: Apache-2.0
#include "sim/faults/fault_plan.hpp"

#include "sim/engine/random_delay.hpp"

#include "instrumentation/probe.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <bit>
#include <functional>
#include <utility>

namespace atomix::sim {
namespace {

std::string text_of(std::string_view s) {
  return std::string{s};
}

/// The name of a kind of fault, and the range of its duration in milliseconds.
struct known_kind {
  fault_kind kind;
  std::string_view name;
  std::uint64_t shortest;
  std::uint64_t longest;
};
constexpr known_kind known_kinds[] = {
    {fault_kind::halves, "halves", 200, 6'000},
    {fault_kind::isolated, "isolated", 200, 6'000},
    {fault_kind::isolated_leader, "isolated-leader", 200, 6'000},
    {fault_kind::one_way, "one-way", 200, 6'000},
    {fault_kind::bridge, "bridge", 200, 6'000},
    {fault_kind::ring, "ring", 200, 6'000},
    {fault_kind::chain, "chain", 200, 6'000},
    {fault_kind::star, "star", 200, 6'000},
    {fault_kind::leader_sees_few, "leader-sees-few", 200, 6'000},
    {fault_kind::partial, "partial", 200, 6'000},
    {fault_kind::client_cut, "client-cut", 200, 9'000},
    {fault_kind::clients_cut, "clients-cut", 200, 9'000},
    {fault_kind::half_open, "half-open", 1, 1},
    {fault_kind::clogged, "clogged", 50, 3'000},
    {fault_kind::killed, "killed", 20, 4'000},
    {fault_kind::power_loss, "power-loss", 20, 4'000},
    {fault_kind::blackout, "blackout", 50, 2'000},
    {fault_kind::struck, "struck", 20, 2'000},
    {fault_kind::stopped, "stopped", 20, 4'000},
    {fault_kind::paused, "paused", 50, 3'000},
    {fault_kind::clock_jump, "clock-jump", 1, 1},
    {fault_kind::clock_rate, "clock-rate", 500, 6'000},
    {fault_kind::lossy, "lossy", 200, 6'000},
    {fault_kind::corrupting, "corrupting", 200, 6'000},
    {fault_kind::slow_link, "slow-link", 200, 6'000},
    {fault_kind::slow_disk, "slow-disk", 200, 6'000},
    {fault_kind::failed_sync, "failed-sync", 500, 3'000},
    {fault_kind::failed_write, "failed-write", 500, 3'000},
    {fault_kind::full_disk, "full-disk", 200, 4'000},
    {fault_kind::hunted_leader, "hunted-leader", 1'000, 8'000},
    {fault_kind::hunted_candidate, "hunted-candidate", 1'000, 8'000},
    {fault_kind::bit_rot, "bit-rot", 300, 3'000},
    {fault_kind::stray_write, "stray-write", 300, 3'000},
    {fault_kind::bad_sector, "bad-sector", 300, 3'000},
    {fault_kind::lost_disk, "lost-disk", 1, 1},
    {fault_kind::client_paused, "client-paused", 50, 9'000},
    {fault_kind::client_fading, "client-fading", 1'000, 9'000},
    {fault_kind::client_reset, "client-reset", 1, 1},
    {fault_kind::hunted_newcomer, "hunted-newcomer", 4'000, 14'000},
    {fault_kind::emptied_disk, "emptied-disk", 20, 4'000},
    {fault_kind::removed_member, "removed-member", 20, 4'000},
    {fault_kind::moved_member, "moved-member", 20, 2'000},
    {fault_kind::client_stalled, "client-stalled", 200, 10'000},
    {fault_kind::thin_link, "thin-link", 1'000, 9'000},
    {fault_kind::slow_handshakes, "slow-handshakes", 1'000, 9'000},
    {fault_kind::stale_dns, "stale-dns", 200, 3'000},
    {fault_kind::dns_outage, "dns-outage", 500, 6'000},
    {fault_kind::interrupted_exchange, "interrupted-exchange", 4'000, 16'000},
    {fault_kind::slow_disks, "slow-disks", 1'000, 6'000},
    {fault_kind::damaged_snapshot, "damaged-snapshot", 6'000, 20'000},
    {fault_kind::disk_put_back, "disk-put-back", 1'000, 6'000},
    {fault_kind::emptied_founder, "emptied-founder", 500, 4'000},
    {fault_kind::twin, "twin", 500, 9'000},
    {fault_kind::wrong_address, "wrong-address", 1'000, 5'000},
    {fault_kind::cloned_disks, "cloned-disks", 500, 3'000},
    {fault_kind::older_snapshot, "older-snapshot", 1'000, 6'000},
    {fault_kind::second_cluster, "second-cluster", 1'000, 3'000},
    {fault_kind::older_program, "older-program", 500, 3'000},
    {fault_kind::inspection, "inspection", 1, 1},
    {fault_kind::restored_backup, "restored-backup", 1, 1},
    {fault_kind::recovered_disk, "recovered-disk", 1, 1},
    {fault_kind::transferred_leader, "transferred-leader", 20, 4'000},
    {fault_kind::replaced_member, "replaced-member", 20, 4'000},
    {fault_kind::maintenance, "maintenance", 1, 1},
    {fault_kind::late_keep_alive, "late-keep-alive", 1, 1},
    {fault_kind::greedy_client, "greedy-client", 1, 1},
    {fault_kind::damaged_file, "damaged-file", 1'000, 4'000},
    {fault_kind::process_killed, "process-killed", 20, 6'000},
    {fault_kind::process_stopped, "process-stopped", 20, 6'000},
    {fault_kind::process_power_loss, "process-power-loss", 20, 6'000},
    {fault_kind::process_failed_sync, "process-failed-sync", 500, 3'000},
    {fault_kind::process_failed_write, "process-failed-write", 500, 3'000},
    {fault_kind::process_full_disk, "process-full-disk", 200, 4'000},
    {fault_kind::process_slow_disk, "process-slow-disk", 200, 6'000},
    {fault_kind::cut, "cut", 1, 1},
};

const known_kind& facts_of_kind(fault_kind kind) {
  return known_kinds[static_cast<std::size_t>(kind)];
}

sim_duration draw_duration(prng& chance, fault_kind kind) {
  return chance.between(facts_of_kind(kind).shortest, facts_of_kind(kind).longest) * millisecond;
}

std::uint64_t draw_up_to(prng& chance, std::size_t most, std::size_t replicas) {
  const std::uint64_t count = chance.between(1, most);
  std::uint64_t group = 0;
  for (std::uint64_t i = 0; i < count; ++i)
    group |= std::uint64_t{1} << chance.below(replicas);
  return group;
}

// Draws a set of replicas. It is usually a minority; a larger one costs availability but never
// safety.
std::uint64_t draw_group(prng& chance, std::size_t replicas) {
  const std::size_t most =
      chance.chance(1, 8) ? replicas : std::max<std::size_t>(1, (replicas - 1) / 2);
  return draw_up_to(chance, most, replicas);
}

fault_kind draw_kind(prng& chance, const std::set<fault_kind>& allowed) {
  auto any = allowed.begin();
  std::advance(any, static_cast<std::ptrdiff_t>(chance.below(allowed.size())));
  return *any;
}

/// Drops membership changes if some kind loses replicas permanently: the remaining majority could
/// not admit new members.
std::vector<fault_kind> that_go_together(std::vector<fault_kind> kinds) {
  if (std::any_of(kinds.begin(), kinds.end(), costs_replicas))
    std::erase_if(kinds, changes_members);
  return kinds;
}

/// Draws about half of the allowed kinds. If many are allowed, one run in eight gets only one or
/// two, because among many faults one may mask or repair the effect of another.
std::vector<fault_kind> draw_kinds(prng& chance, const std::set<fault_kind>& allowed) {
  std::vector<fault_kind> kinds;
  prng other = chance;  // a copy, so that the other draws do not depend on this one
  static_cast<void>(other.next());
  if (allowed.size() > 4 && other.chance(1, 8)) {
    std::set<fault_kind> few{draw_kind(other, allowed), draw_kind(other, allowed)};
    return that_go_together({few.begin(), few.end()});
  }
  for (const fault_kind kind : allowed) {
    if (chance.chance(1, costs_replicas(kind) ? 6 : 2)) kinds.push_back(kind);
  }
  if (kinds.empty() && !allowed.empty()) {
    kinds.push_back(draw_kind(chance, allowed));
  }
  return that_go_together(std::move(kinds));
}

/// This fault begins at time 0, when all clients are new, and so before most other faults.
std::optional<fault> draw_newcomers(prng chance, const plan_limits& limits) {
  if (!limits.kinds.contains(fault_kind::hunted_newcomer)) return std::nullopt;
  if (limits.kinds.size() > 1 && !chance.chance(1, 6)) return std::nullopt;
  fault f;
  f.kind = fault_kind::hunted_newcomer;
  f.duration = std::min(draw_duration(chance, f.kind), limits.duration);
  f.detail = chance.below(64);
  return f;
}

/// Adds client stalls to a quarter of the runs, or to all if only a few kinds are allowed.
void draw_stalls(prng chance, const plan_limits& limits, fault_plan& plan) {
  if (!limits.kinds.contains(fault_kind::client_stalled)) return;
  if (limits.kinds.size() > 4 && !chance.chance(1, 4)) return;
  for (sim_time at = chance.between(500, 3'000) * millisecond; at < limits.duration;) {
    plan.faults.push_back(draw_fault(chance, fault_kind::client_stalled, at, limits));
    at += plan.faults.back().duration / 2 + chance.between(500, 4'000) * millisecond;
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

/// Adds each kind of connection fault once to some of the runs, or to all if only a few kinds are
/// allowed.
void draw_connecting_faults(prng chance, const plan_limits& limits, fault_plan& plan) {
  constexpr sim_time earliest = 500 * millisecond;
  for (const fault_kind kind : limits.kinds) {
    if (!is_of_connecting(kind) || limits.duration <= earliest) continue;
    const bool is_hunt = kind == fault_kind::interrupted_exchange;
    if (limits.kinds.size() > 4 && !chance.chance(1, is_hunt ? 3 : 7)) continue;
    const sim_time at =
        is_hunt ? chance.below(limits.duration / 2) : chance.between(earliest, limits.duration - 1);
    plan.faults.push_back(draw_fault(chance, kind, at, limits));
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

/// Adds the operator's actions. If all kinds are allowed, half of the runs have an operator, who
/// uses a third of the actions. A shorter list of kinds was chosen on purpose, so then every run
/// has one.
void draw_operator(prng chance, const plan_limits& limits, fault_plan& plan) {
  if (limits.kinds.size() == all_fault_kinds().size() && chance.chance(1, 2)) return;
  std::set<fault_kind> allowed = limits.kinds;
  const bool loses_replicas = !plan.end();
  std::erase_if(allowed, [&](fault_kind kind) {
    return !needs_operator(kind) || kind == fault_kind::damaged_file
           || (loses_replicas && changes_members(kind));
  });
  if (allowed.empty() || limits.duration == 0) return;
  const fault_kind for_certain = draw_kind(chance, allowed);
  for (const fault_kind kind : allowed) {
    if (kind != for_certain && !chance.chance(1, 3)) continue;
    const bool is_repeated = facts_of_kind(kind).longest > 1;
    for (std::uint64_t times = is_repeated ? chance.between(1, 3) : 1; times > 0; --times)
      plan.faults.push_back(draw_fault(chance, kind, chance.below(limits.duration), limits));
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

}  // namespace

const std::vector<fault_kind>& known_fault_kinds() {
  static const std::vector<fault_kind> all = [] {
    std::vector<fault_kind> kinds;
    for (const known_kind& each : known_kinds)
      kinds.push_back(each.kind);
    return kinds;
  }();
  return all;
}

const std::vector<fault_kind>& all_fault_kinds() {
  static const std::vector<fault_kind> all{
      known_fault_kinds().begin(), std::ranges::find_if(known_fault_kinds(), needs_processes)};
  return all;
}

std::string_view to_string(fault_kind kind) {
  return facts_of_kind(kind).name;
}

absl::StatusOr<std::set<fault_kind>> parse_fault_kinds(std::string_view text) {
  if (text == "all") return std::set(all_fault_kinds().begin(), all_fault_kinds().end());
  std::vector<fault_kind> all = known_fault_kinds();
  std::erase(all, fault_kind::cut);
  std::set<fault_kind> chosen;
  if (text == "none") return chosen;
  for (const auto part : absl::StrSplit(absl::string_view{text.data(), text.size()}, ',')) {
    const std::string name{part};
    const auto found = std::find_if(
        all.begin(), all.end(), [&](fault_kind kind) { return to_string(kind) == name; });
    if (found != all.end()) {
      chosen.insert(*found);
      continue;
    }
    std::string known = "all, none";
    for (const fault_kind kind : all)
      absl::StrAppend(&known, ", ", text_of(to_string(kind)));
    return absl::InvalidArgumentError(
        absl::StrCat("No fault is called \"", name, "\"; there are: ", known, "."));
  }
  return chosen;
}

const std::vector<std::string>& fault_aim_names() {
  static const std::vector<std::string> all{
      "target", "leader", "source", "successor", "learner", "role", "hosts"};
  return all;
}

bool fault_plan::has(fault_kind kind) const {
  return std::ranges::find(faults, kind, &fault::kind) != faults.end();
}

bool fault_plan::bends_clocks() const {
  return std::any_of(faults.begin(), faults.end(), [](const fault& f) {
    return f.aim != fault_aim::hosts
           && (f.kind == fault_kind::clock_jump || f.kind == fault_kind::clock_rate);
  });
}

std::optional<sim_time> fault_plan::end() const {
  sim_time last = 0;
  for (const fault& f : faults) {
    if (costs_replicas(f.kind) && f.aim != fault_aim::hosts) return std::nullopt;
    const bool waits = f.aim == fault_aim::role || !(f.tags.of_group + f.tags.of_others).empty();
    const sim_duration wait = waits ? wait_for_leader : 0;
    if (!f.lasting) last = std::max(last, f.start + wait + f.duration);
  }
  return last;
}

bool spares_majority(const fault& f, std::size_t replicas) {
  switch (f.kind) {
    case fault_kind::paused:
      return replicas > 2;
    case fault_kind::partial:
    case fault_kind::killed:
    case fault_kind::power_loss: {
      const std::uint64_t hindered = f.group & ((std::uint64_t{1} << replicas) - 1);
      return 2 * static_cast<std::size_t>(std::popcount(hindered)) < replicas;
    }
    default:
      return false;
  }
}

fault draw_fault(prng& chance, fault_kind kind, sim_time at, const plan_limits& limits) {
  fault f;
  f.kind = kind;
  f.start = at;
  f.duration = std::min(draw_duration(chance, f.kind), limits.duration - at);
  f.target = chance.below(limits.replicas * (limits.clients + 1));
  f.group = f.kind == fault_kind::halves || f.kind == fault_kind::bridge
                ? chance.next() & ((std::uint64_t{1} << (limits.replicas + limits.clients)) - 1)
                : draw_group(chance, limits.replicas);
  f.detail = chance.below(64);
  return f;
}

std::optional<fault> draw_lasting_fault(prng chance, const plan_limits& limits, sim_time start) {
  std::vector<fault_kind> kinds;
  for (const fault_kind kind :
       {fault_kind::partial, fault_kind::paused, fault_kind::killed, fault_kind::power_loss}) {
    if (limits.kinds.contains(kind)) kinds.push_back(kind);
  }
  if (kinds.empty() || limits.replicas < 3) return std::nullopt;
  fault f;
  f.kind = kinds[chance.below(kinds.size())];
  f.start = start;
  f.duration = limits.duration - start;
  f.target = chance.below(limits.replicas * (limits.clients + 1));
  f.group = draw_up_to(chance, (limits.replicas - 1) / 2, limits.replicas);
  f.detail = chance.below(64);
  f.lasting = true;
  return f;
}

fault counted_from(std::size_t leader, fault f, std::size_t replicas) {
  const std::uint64_t all = (std::uint64_t{1} << replicas) - 1;
  for (std::uint64_t* hosts : {&f.group, &f.others}) {
    const std::uint64_t shifted = (*hosts & all) << leader;
    *hosts = (*hosts & ~all) | ((shifted | shifted >> replicas) & all);
  }
  f.target = (f.target + leader) % replicas;
  f.aim = fault_aim::target;
  return f;
}

void draw_accidents(prng chance, const plan_limits& limits, fault_plan& plan) {
  std::set<fault_kind> allowed = limits.kinds;
  allowed.erase(fault_kind::hunted_newcomer);
  allowed.erase(fault_kind::client_stalled);
  std::erase_if(allowed, is_of_connecting);
  std::erase_if(allowed, needs_operator);
  const std::vector<fault_kind> kinds = draw_kinds(chance, allowed);
  if (kinds.empty()) return;
  // The mean pause between faults is drawn on a logarithmic scale, so that some runs are calm.
  const sim_duration pause = (std::uint64_t{250} << chance.below(5)) * millisecond;
  sim_time at = chance.between(200, 1'500) * millisecond;
  while (at < limits.duration) {
    const fault_kind kind = kinds[chance.below(kinds.size())];
    plan.faults.push_back(draw_fault(chance, kind, at, limits));
    at += draw_exponential(chance, pause) + 1 * millisecond;
  }
}

void add_process_faults(prng chance, const plan_limits& limits, fault_plan& plan) {
  plan_limits own = limits;
  std::erase_if(own.kinds, std::not_fn(aims_at_client));
  draw_accidents(chance, own, plan);
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

fault_plan draw_fault_plan(prng chance, const plan_limits& limits) {
  fault_plan plan;
  if (const auto f = draw_newcomers(prng{chance}.fork(), limits)) plan.faults.push_back(*f);
  draw_accidents(chance, limits, plan);
  draw_operator(prng{chance}.fork().fork(), limits, plan);
  draw_stalls(prng{chance}.fork().fork().fork(), limits, plan);
  draw_connecting_faults(prng{chance}.fork().fork().fork().fork(), limits, plan);
  return plan;
}

}  // namespace atomix::sim
