// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/kinds.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/members/goal.hpp"

#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::actors {
namespace {

/// Returns the members with storage in memory, unless all members have that.
std::set<node_id> unfit_to_vote(const connected_members& peers, const raft::configuration& c) {
  const membership_setup& own = peers.own();
  std::set<node_id> in_memory;
  if (own.is_in_memory) in_memory.insert(own.self);
  bool has_disks = !own.is_in_memory;
  for (const auto& [id, g] : peers.hellos()) {
    if (!c.members.contains(id)) continue;
    if (g.is_in_memory) in_memory.insert(id);
    has_disks = has_disks || !g.is_in_memory;
  }
  return has_disks ? in_memory : std::set<node_id>{};
}

/// Returns the highest fitness that a member can have, judged by how it accepts entries.
fitness fitness_by_entries(const stalled_members& stalled, node_id id, member_kind kind) {
  // Reserves are only compared with each other: one that has stalled is the last choice.
  // One that has just become passive is judged by the entries that it gets from now on.
  if (kind == member_kind::reserve || stalled.was_reserve(id) || !stalled.is_stalled_too_long(id))
    return stalled.is_stalled(id) ? fitness::running : fitness::caught_up;
  // A passive member may be fetching a large snapshot. Its successor would need as long.
  return kind == member_kind::active ? fitness::gone : fitness::silent;
}

std::map<node_id, fitness> fitness_of_all(const membership& known, const raft::core& core) {
  const membership_setup& own = known.peers.own();
  std::map<node_id, fitness> all;
  auto followers = core.peers();
  const bool leads = core.view().role == raft::role_name::leader;
  const raft::configuration& c = known.reserve.newest(core);
  for (const auto& [id, facts] : c.members) {
    const raft::peer_status& peer = followers[id];
    const member_kind kind = c.kind_of(id);
    const bool lacks_nothing = peer.has_caught_up || kind == member_kind::reserve;
    fitness& state = all[id] = lacks_nothing ? fitness::caught_up : fitness::running;
    if (!known.peers.is_connected(id) || (leads && !peer.active)) state = fitness::silent;
    state = std::min(state, fitness_by_entries(known.stalled, id, kind));
    if (id == own.self) state = fitness::leading;
    if (known.peers.is_stopping(id) || known.removals.contains(facts.name)
        || peer.silent_ms >= own.replace_after_ms)
      state = fitness::gone;
  }
  // A voter in memory is replaced too, but after those that are missing.
  const bool all_run =
      std::ranges::all_of(c.voters, [&all](node_id id) { return all[id] >= fitness::running; });
  for (const node_id id : unfit_to_vote(known.peers, c)) {
    if (all_run) all[id] = fitness::gone;
    if (c.spares.contains(id)) all.erase(id);
  }
  return all;
}

}  // namespace

absl::Status use_kinds(const connected_members& peers, raft::configuration& c) {
  if (c.features.contains(feature_kinds)) return absl::OkStatus();
  std::vector<std::string> lacking;
  for (const auto& [id, facts] : c.members)
    if (!peers.offers_of(c, id).contains(feature_kinds)) lacking.push_back(facts.name);
  if (!lacking.empty()) return absl::FailedPreconditionError(why_not_on(feature_kinds, lacking));
  c.features.insert(feature_kinds);
  return absl::OkStatus();
}

bool can_be_relieved(const membership& known, const raft::core& core, node_id member) {
  const raft::configuration& c = known.reserve.newest(core);
  if (!goal_in_force(known.peers, c).is_on() || !c.voters.contains(member)) return false;
  return std::ranges::any_of(fitness_of_all(known, core), [&c](const auto& each) {
    return c.spares.contains(each.first) && each.second >= fitness::running;
  });
}

std::optional<raft::configuration> next_balance(
    const membership& known, const raft::core& core, raft::configuration c) {
  const balance_goal goal = goal_in_force(known.peers, c);
  if (!goal.is_on() || !use_kinds(known.peers, c).ok()) return std::nullopt;
  for (const node_id id : unfit_to_vote(known.peers, c))
    if (c.spares.contains(id)) c.spares[id] = member_kind::passive;
  auto next = rebalance(c, goal, fitness_of_all(known, core));
  if (next && core.can_carry(*next)) return next;
  return c == core.members() ? std::nullopt : std::optional{c};
}

absl::StatusOr<raft::configuration> with_kind(
    const membership& known, const raft::core& core, const std::string& name, member_kind kind) {
  raft::configuration c = core.members();
  const std::set<node_id> called = members_called(c, name);
  if (called.empty()) {
    return absl::NotFoundError(
        absl::StrCat("there is no member '", escaped(name), "'; there are ", names_of(c)));
  }
  const node_id id = *called.begin();
  if (c.kind_of(id) == kind) return c;
  if (goal_in_force(known.peers, c).is_on()) {
    return absl::FailedPreconditionError(
        "the leader sets the kinds itself, by the goal of --quorum-hint and --backup-count. Change "
        "that goal instead, or turn it off, with: atomix balance set");
  }
  if (std::ranges::any_of(
          c.successors, [id](const auto& s) { return s.first == id || s.second == id; }))
    return absl::FailedPreconditionError(name + " takes part in a replacement: wait for its end");
  c.spares.erase(id);
  if (kind != member_kind::active) raft::make_spare(c, id, kind);
  if (c.voters.empty()) {
    return absl::FailedPreconditionError(
        name + " is the last voter: make another member active first");
  }
  return c;
}

}  // namespace atomix::actors
