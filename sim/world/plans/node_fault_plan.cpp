// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/node_fault_plan.hpp"

#include "sim/world/plans/added_faults.hpp"
#include "sim/world/plans/fault_details.hpp"

#include <algorithm>
#include <bit>
#include <map>

namespace atomix::sim {
namespace {

// Draws a subset of `hosts`. It is usually a minority, and sometimes more.
std::uint64_t draw_some_of(prng& rng, std::uint64_t hosts) {
  const auto count = static_cast<std::uint64_t>(std::popcount(hosts));
  const std::uint64_t most = rng.chance(1, 8) ? count : std::max<std::uint64_t>(1, (count - 1) / 2);
  std::uint64_t some = 0;
  for (std::uint64_t left = rng.between(1, most); left > 0; --left)
    some |= draw_one_of(rng, hosts);
  return some;
}

// Programs make from a few to millions of calls in a burst, so the scale is logarithmic. That
// favours the first calls of a burst, so half of the draws are even over some dozens of calls.
std::uint64_t draw_file_work(prng& rng) {
  if (rng.chance(1, 2)) return rng.between(64, 512);
  const std::uint64_t bits = rng.chance(1, 8) ? rng.between(13, 22) : rng.between(4, 12);
  return rng.between(1, std::uint64_t{1} << bits);
}

// Returns a crash like `f` that falls into the file calls of a start at `at`, or does not happen.
fault crash_in_start(prng& rng, fault f, sim_time at, const plan_limits& limits) {
  f.start = at;
  f.duration = std::min(rng.between(50, 500) * millisecond, limits.duration - at);
  f.detail = 0;
  f.file_work = rng.between(1, std::uint64_t{16} << rng.below(6));
  return f;
}

// Many programs never ask a name server, so these faults take no turn from the other kinds. They
// come in a third of the runs, or in all if only a few kinds are allowed.
std::vector<fault> draw_name_outages(prng rng, const plan_limits& limits) {
  std::vector<fault> outages;
  if (!limits.kinds.contains(fault_kind::dns_outage)) return outages;
  if (limits.kinds.size() > 4 && !rng.chance(1, 3)) return outages;
  for (sim_time at = rng.between(200, 1'500) * millisecond; at < limits.duration;) {
    outages.push_back(draw_fault(rng, fault_kind::dns_outage, at, limits));
    at += outages.back().duration + rng.between(2'000, 10'000) * millisecond;
  }
  return outages;
}

}  // namespace

std::uint64_t draw_one_of(prng& rng, std::uint64_t hosts) {
  const std::vector<host_id> all = hosts_in(hosts);
  return bit_of(all[rng.below(all.size())]);
}

bool fault_pools::pool::takes(fault_kind kind) const {
  if (damages_disk(kind)) return has_disk_damage;
  if (kind == fault_kind::firewall && are_guests) return false;  // they have their own TCP
  return has_trait<kind_facts::hits_hosts>(kind)
         || (are_nodes && has_trait<kind_facts::hits_nodes>(kind))
         || (are_guests && has_trait<kind_facts::hits_guests>(kind));
}

fault_pools::fault_pools(const host_counts& hosts, bool has_processes)
    : hosts_(hosts.all()), has_cluster_(hosts.replicas != 0) {
  if (has_processes) pools_.push_back({bits_of(hosts.replicas, hosts.clients), false, false});
  std::map<std::pair<std::string, bool>, std::size_t> positions;
  for (std::size_t i = 0; i < hosts.nodes.size(); ++i) {
    const user_node& node = hosts.nodes[i];
    if (!node.has_faults) continue;
    const auto [position, is_new] = positions.try_emplace(
        {node.peers.empty() ? node.role : node.peers, node.has_disk_damage}, pools_.size());
    if (is_new) pools_.push_back({0, true, node.has_disk_damage, node.is_guest});
    pools_[position->second].hosts |= bit_of(hosts.first_node() + i);
  }
}

bool fault_pools::can_hit(fault_kind kind) const {
  return std::ranges::any_of(pools_, [kind](const pool& each) { return each.takes(kind); });
}

std::vector<std::uint64_t> fault_pools::clusters_of_guests() const {
  std::vector<std::uint64_t> all;
  for (const pool& each : pools_)
    if (each.are_guests && std::popcount(each.hosts) > 1) all.push_back(each.hosts);
  return all;
}

fault fault_pools::aim(prng& rng, const fault& drawn) const {
  std::uint64_t all = 0;
  for (const pool& each : pools_)
    all |= each.takes(drawn.kind) ? each.hosts : 0;
  const std::uint64_t one = draw_one_of(rng, all);
  const std::uint64_t peers =
      std::ranges::find_if(pools_, [one](const pool& p) { return (p.hosts & one) != 0; })->hosts;
  fault f{.kind = drawn.kind, .start = drawn.start, .duration = drawn.duration};
  f.aim = fault_aim::hosts;
  f.detail = drawn.detail;
  f.group = one;
  switch (f.kind) {
    case fault_kind::bridge:
      f.others = one;
      [[fallthrough]];
    case fault_kind::halves:
      f.group = rng.next() & all_hosts();
      break;
    case fault_kind::partial:
      f.group = draw_some_of(rng, peers);
      [[fallthrough]];
    case fault_kind::ring:
    case fault_kind::chain:
    case fault_kind::star:
      f.others = peers;
      break;
    case fault_kind::killed:
    case fault_kind::power_loss:
    case fault_kind::read_error:
      f.group = draw_some_of(rng, peers);
      break;
    case fault_kind::blackout:
      f.group = all;
      break;
    case fault_kind::dns_outage:
    case fault_kind::firewall:
      f.group = rng.chance(1, 2) ? all : draw_some_of(rng, peers);
      break;
    case fault_kind::leader_sees_few:
      f.others = rng.chance(1, 2) ? peers : peers & ~draw_some_of(rng, peers);
      f.detail = 0;  // both ways
      [[fallthrough]];
    case fault_kind::isolated_leader:
      f.tags.of_group = fault_tags::any;
      [[fallthrough]];
    case fault_kind::hunted_leader:
      f.group = peers;
      break;
    default:
      break;
  }
  return f;
}

void fault_pools::add_faults(prng rng, plan_limits limits, fault_plan& plan) const {
  if (limits.kinds.size() == all_fault_kinds().size()) std::erase_if(limits.kinds, needs_naming);
  std::erase_if(limits.kinds, [this](fault_kind kind) {
    const bool hits_all_links = kind == fault_kind::lossy || kind == fault_kind::corrupting;
    return !can_hit(kind) || (hits_all_links && has_cluster_);
  });
  limits.replicas = limits.clients = 1;  // the targets are drawn again
  fault_plan drawn;
  draw_accidents(rng.fork(), limits, drawn);
  for (const fault& f : drawn.faults)
    plan.faults.push_back(aim(rng, f));
  // Among all kinds, few faults would fall into a file call. These cost a program without files
  // nothing.
  if (limits.kinds.contains(fault_kind::struck) && rng.chance(2, 3)) {
    const sim_duration scale = (125 * millisecond) << rng.below(3);
    for (sim_time at = 0; (at += rng.between(scale, 8 * scale)) < limits.duration;) {
      fault cut = draw_fault(rng, fault_kind::struck, at, limits);
      cut.duration = std::min(cut.duration, rng.between(scale / 2, 2 * scale));
      plan.faults.push_back(aim(rng, cut));
    }
  }
  const std::vector<fault> outages = draw_name_outages(rng.fork(), limits);
  for (const fault& f : outages)
    plan.faults.push_back(aim(rng, f));
  for (const fault& f : draw_added_faults(rng.fork(), limits)) {
    // A crash hits the hosts of the read error before it.
    const std::uint64_t group = needs_naming(f.kind) ? 0 : plan.faults.back().group;
    plan.faults.push_back(aim(rng, f));
    if (group != 0) plan.faults.back().group = group;
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
  limit_damage_to_minorities(plan.faults);
}

// No system survives damage to all of its copies. Further damage hits a node that has some already.
void fault_pools::limit_damage_to_minorities(std::vector<fault>& faults) const {
  for (const pool& role : pools_) {
    const int minority = (std::popcount(role.hosts) - 1) / 2;
    if (minority == 0) continue;
    std::uint64_t damaged = 0;
    std::uint64_t last = 0;
    for (fault& f : faults) {
      if (f.aim != fault_aim::hosts || f.is_step || !damages_disk(f.kind)
          || (f.group & role.hosts) == 0)
        continue;
      if (std::popcount(damaged | f.group) > minority) f.group = last;
      last = f.group;
      damaged |= last;
    }
  }
}

void aim_at_file_calls(prng rng, const plan_limits& limits, fault_plan& plan) {
  using enum fault_kind;
  std::vector<fault> crashes;  // drawn ones, whose hosts are known in advance
  for (fault& f : plan.faults) {
    const fault_kind effect = facts_of(f.kind).effect;
    if (f.aim != fault_aim::hosts && !needs_processes(f.kind)) continue;
    if (effect != killed && effect != power_loss && effect != struck) continue;
    if (effect == struck || waits_to_crash(f)) f.file_work = draw_file_work(rng);
    if (limits.kinds.contains(f.kind) && f.tags == fault_tags{} && !f.trigger && !f.lasting)
      crashes.push_back(f);
  }
  if (crashes.empty()) return;
  // A program creates its files at its first start, and recovers them at each later one.
  if (rng.chance(1, 2)) {
    crashes.push_back(crash_in_start(rng, crashes[rng.below(crashes.size())], 0, limits));
    plan.faults.push_back(crashes.back());
  }
  for (const fault& f : crashes) {
    const sim_time back = f.start + f.duration;
    const bool has_time = back + 2 * second < limits.duration && f.duration > 10 * millisecond;
    const bool is_end_known = f.start == 0 || !crashes_only_in_file_call(f);
    if (!has_time || !is_end_known || !rng.chance(1, 3)) continue;
    fault& cut = plan.faults.emplace_back(crash_in_start(rng, f, back - millisecond, limits));
    if (f.aim == fault_aim::hosts && limits.kinds.contains(struck) && rng.chance(1, 2))
      cut.kind = struck;
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
}

}  // namespace atomix::sim
