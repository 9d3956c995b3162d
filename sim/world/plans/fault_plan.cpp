// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_plan.hpp"

#include "sim/world/engine/random_delay.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <utility>

namespace atomix::sim {
namespace {

sim_duration draw_duration(prng& rng, fault_kind kind) {
  return rng.between(facts_of(kind).shortest, facts_of(kind).longest) * millisecond;
}

std::uint64_t draw_up_to(prng& rng, std::size_t most, std::size_t replicas) {
  const std::uint64_t count = rng.between(1, most);
  std::uint64_t group = 0;
  for (std::uint64_t i = 0; i < count; ++i)
    group |= std::uint64_t{1} << rng.below(replicas);
  return group;
}

// Draws a set of replicas. It is usually a minority; a larger one costs availability but never
// safety.
std::uint64_t draw_group(prng& rng, std::size_t replicas) {
  const std::size_t most =
      rng.chance(1, 8) ? replicas : std::max<std::size_t>(1, (replicas - 1) / 2);
  return draw_up_to(rng, most, replicas);
}

fault_kind draw_kind(prng& rng, const std::set<fault_kind>& allowed) {
  auto any = allowed.begin();
  std::advance(any, static_cast<std::ptrdiff_t>(rng.below(allowed.size())));
  return *any;
}

/// Drops membership changes if some kind loses replicas permanently: the remaining majority could
/// not admit new members.
std::vector<fault_kind> that_go_together(std::vector<fault_kind> kinds) {
  if (std::ranges::any_of(kinds, costs_replicas)) std::erase_if(kinds, changes_members);
  return kinds;
}

/// Draws about half of the allowed kinds. If many are allowed, one run in eight gets only one or
/// two, because among many faults one may mask or repair the effect of another.
std::vector<fault_kind> draw_kinds(prng& rng, const std::set<fault_kind>& allowed) {
  std::vector<fault_kind> kinds;
  prng other = rng;  // a copy, so that the other draws do not depend on this one
  static_cast<void>(other.next());
  if (allowed.size() > 4 && other.chance(1, 8)) {
    std::set<fault_kind> few{draw_kind(other, allowed), draw_kind(other, allowed)};
    return that_go_together({few.begin(), few.end()});
  }
  for (const fault_kind kind : allowed) {
    if (rng.chance(1, costs_replicas(kind) ? 6 : 2)) kinds.push_back(kind);
  }
  if (kinds.empty() && !allowed.empty()) {
    kinds.push_back(draw_kind(rng, allowed));
  }
  return that_go_together(std::move(kinds));
}

/// This fault begins at time 0, when all clients are new, and so before most other faults.
std::optional<fault> draw_newcomers(prng rng, const plan_limits& limits) {
  if (!limits.kinds.contains(fault_kind::hunted_newcomer)) return std::nullopt;
  if (limits.kinds.size() > 1 && !rng.chance(1, 6)) return std::nullopt;
  fault f;
  f.kind = fault_kind::hunted_newcomer;
  f.duration = std::min(draw_duration(rng, f.kind), limits.duration);
  f.detail = rng.below(64);
  return f;
}

/// Adds client stalls to a quarter of the runs, or to all if only a few kinds are allowed.
void draw_stalls(prng rng, const plan_limits& limits, fault_plan& plan) {
  if (!limits.kinds.contains(fault_kind::client_stalled)) return;
  if (limits.kinds.size() > 4 && !rng.chance(1, 4)) return;
  for (sim_time at = rng.between(500, 3'000) * millisecond; at < limits.duration;) {
    plan.faults.push_back(draw_fault(rng, fault_kind::client_stalled, at, limits));
    at += plan.faults.back().duration / 2 + rng.between(500, 4'000) * millisecond;
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

/// Adds each kind of connection fault once to some of the runs, or to all if only a few kinds are
/// allowed.
void draw_connecting_faults(prng rng, const plan_limits& limits, fault_plan& plan) {
  constexpr sim_time earliest = 500 * millisecond;
  for (const fault_kind kind : limits.kinds) {
    if (!is_of_connecting(kind) || limits.duration <= earliest) continue;
    const bool is_hunt = kind == fault_kind::interrupted_exchange;
    // A wrong clock is left out later if the voters may change.
    const bool is_frequent = is_hunt || kind == fault_kind::wrong_clock;
    if (limits.kinds.size() > 4 && !rng.chance(1, is_frequent ? 3 : 7)) continue;
    const sim_time at =
        is_hunt ? rng.below(limits.duration / 2) : rng.between(earliest, limits.duration - 1);
    plan.faults.push_back(draw_fault(rng, kind, at, limits));
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

/// Adds the operator's actions. If all kinds are allowed, half of the runs have an operator, who
/// uses a third of the actions. A shorter list of kinds was chosen on purpose, so then every run
/// has one.
void draw_operator(prng rng, const plan_limits& limits, fault_plan& plan) {
  if (limits.kinds.size() == all_fault_kinds().size() && rng.chance(1, 2)) return;
  std::set<fault_kind> allowed = limits.kinds;
  const bool loses_replicas = !plan.end();
  std::erase_if(allowed, [&](fault_kind kind) {
    return !needs_operator(kind) || damages_file(kind) || is_of_connecting(kind)
           || (loses_replicas && changes_members(kind));
  });
  if (allowed.empty() || limits.duration == 0) return;
  const fault_kind for_certain = draw_kind(rng, allowed);
  for (const fault_kind kind : allowed) {
    if (kind != for_certain && !rng.chance(1, 3)) continue;
    const bool is_repeated = facts_of(kind).longest > 1;
    for (std::uint64_t times = is_repeated ? rng.between(1, 3) : 1; times > 0; --times)
      plan.faults.push_back(draw_fault(rng, kind, rng.below(limits.duration), limits));
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

}  // namespace

const std::vector<std::string>& fault_aim_names() {
  static const std::vector<std::string> all{
      "target", "leader", "source", "successor", "learner", "role", "hosts"};
  return all;
}

std::string fault_trigger::name() const {
  if (awaits == trigger_event::named_probe) return probe_name(static_cast<std::size_t>(at));
  return awaits == trigger_event::rare_probe ? "rare" : "strike";
}

bool fault_plan::has(fault_kind kind) const {
  return std::ranges::contains(faults, kind, &fault::kind);
}

std::optional<sim_time> fault_plan::end() const {
  sim_time last = 0;
  for (const fault& f : faults) {
    if (costs_replicas(f.kind) && f.aim != fault_aim::hosts) return std::nullopt;
    const bool waits = f.aim == fault_aim::role || !(f.tags.of_group + f.tags.of_others).empty();
    const sim_duration wait = waits ? wait_for_leader : 0;
    // A program that reads again after doubling pauses may need as long again to notice the end.
    const sim_duration lasts = f.kind == fault_kind::read_error ? 2 * f.duration : f.duration;
    if (!f.lasting) last = std::max(last, f.start + wait + lasts);
  }
  return last;
}

bool spares_majority(const fault& f, std::size_t replicas) {
  if (!hits_group(f.kind)) return f.kind == fault_kind::paused && replicas > 2;
  const std::uint64_t hindered = f.group & ((std::uint64_t{1} << replicas) - 1);
  return 2 * static_cast<std::size_t>(std::popcount(hindered)) < replicas;
}

fault draw_fault(prng& rng, fault_kind kind, sim_time at, const plan_limits& limits) {
  fault f;
  f.kind = kind;
  f.start = at;
  f.duration = std::min(draw_duration(rng, f.kind), limits.duration - at);
  f.target = rng.below(limits.replicas * (limits.clients + 1));
  f.group = f.kind == fault_kind::halves || f.kind == fault_kind::bridge
                ? rng.next() & ((std::uint64_t{1} << (limits.replicas + limits.clients)) - 1)
                : draw_group(rng, limits.replicas);
  f.detail = rng.below(64);
  return f;
}

std::optional<fault> draw_lasting_fault(prng rng, const plan_limits& limits, sim_time start) {
  std::vector<fault_kind> kinds;
  for (const fault_kind kind :
       {fault_kind::partial, fault_kind::paused, fault_kind::killed, fault_kind::power_loss}) {
    if (limits.kinds.contains(kind)) kinds.push_back(kind);
  }
  if (kinds.empty() || limits.replicas < 3) return std::nullopt;
  fault f;
  f.kind = kinds[rng.below(kinds.size())];
  f.start = start;
  f.duration = limits.duration - start;
  f.target = rng.below(limits.replicas * (limits.clients + 1));
  f.group = draw_up_to(rng, (limits.replicas - 1) / 2, limits.replicas);
  f.detail = rng.below(64);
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

void draw_accidents(prng rng, const plan_limits& limits, fault_plan& plan) {
  std::set<fault_kind> allowed = limits.kinds;
  allowed.erase(fault_kind::hunted_newcomer);
  allowed.erase(fault_kind::client_stalled);
  std::erase_if(allowed, is_of_connecting);
  std::erase_if(allowed, needs_operator);
  std::erase_if(allowed, needs_naming);
  const std::vector<fault_kind> kinds = draw_kinds(rng, allowed);
  if (kinds.empty()) return;
  // The mean pause between faults is drawn on a logarithmic scale, so that some runs are calm.
  const sim_duration pause = (std::uint64_t{250} << rng.below(5)) * millisecond;
  sim_time at = rng.between(200, 1'500) * millisecond;
  while (at < limits.duration) {
    const fault_kind kind = kinds[rng.below(kinds.size())];
    plan.faults.push_back(draw_fault(rng, kind, at, limits));
    at += draw_exponential(rng, pause) + 1 * millisecond;
  }
}

void add_process_faults(prng rng, const plan_limits& limits, fault_plan& plan) {
  plan_limits own = limits;
  std::erase_if(own.kinds, std::not_fn(aims_at_client));
  draw_accidents(rng, own, plan);
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

fault_plan draw_fault_plan(prng rng, const plan_limits& limits) {
  fault_plan plan;
  if (const auto f = draw_newcomers(prng{rng}.fork(), limits)) plan.faults.push_back(*f);
  draw_accidents(rng, limits, plan);
  draw_operator(prng{rng}.fork().fork(), limits, plan);
  draw_stalls(prng{rng}.fork().fork().fork(), limits, plan);
  draw_connecting_faults(prng{rng}.fork().fork().fork().fork(), limits, plan);
  return plan;
}

}  // namespace atomix::sim
