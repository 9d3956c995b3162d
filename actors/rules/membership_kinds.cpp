// SPDX-License-Identifier: Apache-2.0
// Which members are active, passive or reserve.
#include "actors/base/escaped_text.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/membership.hpp"

#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::actors {

bool membership::hear_configuration(index_t index, raft::configuration c) {
  if (index <= heard_at_) return false;
  heard_at_ = index;
  heard_ = std::move(c);
  return true;
}

const raft::configuration& membership::newest(const raft::core& core) const {
  // The log of a former voter may end with a later configuration that was never committed.
  return heard_at_ > core.view().commit ? heard_ : core.members();
}

std::optional<std::set<std::string>> membership::update_reserve_note(const raft::core& core) {
  const bool is_reserve = newest(core).kind_of(own_.self) == member_kind::reserve;
  if (own_.reserve_at.is_none()) {
    if (!is_reserve || heard_at_ < core.configured_by().index) return std::nullopt;
    own_.reserve_at = heard_at_;
    return std::set{std::to_string(heard_at_.value())};
  }
  if (is_reserve || core.view().commit <= own_.reserve_at) return std::nullopt;
  own_.reserve_at = {};
  return std::set<std::string>{};
}

// A deposed leader may not know that it has joined.
bool membership::is_removed_reserve(const raft::core& core, const peer_hello& g) const {
  if (removed_reserves_.contains(g.id)) return true;
  const index_t known = g.is_new->reserve_at;
  return !known.is_none() && known < core.view().commit
         && members_called(core.members(), g.name).empty();
}

absl::Status membership::use_kinds(raft::configuration& c) const {
  if (c.features.contains(feature_kinds)) return absl::OkStatus();
  std::vector<std::string> lacking;
  for (const auto& [id, facts] : c.members)
    if (!offers_of(c, id).contains(feature_kinds)) lacking.push_back(facts.name);
  if (!lacking.empty()) return absl::FailedPreconditionError(why_not_on(feature_kinds, lacking));
  c.features.insert(feature_kinds);
  return absl::OkStatus();
}

std::string membership::why_kinds_prevent_founding() const {
  std::set<member_kind> kinds{own_.kind};
  for (const auto& [id, g] : greeted_)
    kinds.insert(g.is_new ? g.is_new->kind : member_kind::active);
  if (!kinds.contains(member_kind::active))
    return "A new cluster needs an active member: start one with --kind active.";
  const std::string old = who_lacks(feature_kinds);
  return kinds.size() == 1 || old.empty() ? "" : why_not_on(feature_kinds, {old}) + ".";
}

member_kind membership::kind_of_newcomer(
    const peer_hello& g, const raft::configuration& c, const std::set<node_id>& replaced) const {
  if (!replaced.empty()) return c.kind_of(*replaced.begin());
  const bool is_balanced = own_.balance.is_on() && c.features.contains(feature_kinds);
  return is_balanced ? member_kind::reserve : g.is_new->kind;
}

std::set<node_id> membership::unfit_to_vote(const raft::configuration& c) const {
  std::set<node_id> in_memory;
  if (own_.is_in_memory) in_memory.insert(own_.self);
  bool has_disks = !own_.is_in_memory;
  for (const auto& [id, g] : greeted_) {
    if (!c.members.contains(id)) continue;
    if (g.is_in_memory) in_memory.insert(id);
    has_disks = has_disks || !g.is_in_memory;
  }
  return has_disks ? in_memory : std::set<node_id>{};
}

std::map<node_id, fitness> membership::fitness_of_all(const raft::core& core) const {
  std::map<node_id, fitness> all;
  auto peers = core.peers();
  const bool leads = core.view().role == raft::role_name::leader;
  for (const auto& [id, facts] : newest(core).members) {
    const raft::peer_status& peer = peers[id];
    fitness& state = all[id] = peer.has_caught_up ? fitness::caught_up : fitness::running;
    if (!is_connected(id) || (leads && !peer.active)) state = fitness::silent;
    if (id == own_.self) state = fitness::leading;
    if (stopping_.contains(id) || to_remove_.contains(facts.name)
        || peer.silent_ms >= own_.replace_after_ms)
      state = fitness::gone;
  }
  // A voter in memory is replaced too, but after those that are missing.
  const raft::configuration& c = newest(core);
  const bool all_run =
      std::ranges::all_of(c.voters, [&all](node_id id) { return all[id] >= fitness::running; });
  for (const node_id id : unfit_to_vote(c)) {
    if (all_run) all[id] = fitness::gone;
    if (c.spares.contains(id)) all.erase(id);
  }
  return all;
}

bool membership::can_be_relieved(const raft::core& core, node_id member) const {
  const raft::configuration& c = newest(core);
  if (!own_.balance.is_on() || !c.voters.contains(member)) return false;
  return std::ranges::any_of(fitness_of_all(core), [&c](const auto& each) {
    return c.spares.contains(each.first) && each.second >= fitness::running;
  });
}

std::optional<raft::configuration> membership::next_balance(
    const raft::core& core, raft::configuration c) const {
  if (!own_.balance.is_on() || !use_kinds(c).ok()) return std::nullopt;
  for (const node_id id : unfit_to_vote(c))
    if (c.spares.contains(id)) c.spares[id] = member_kind::passive;
  auto next = rebalance(c, own_.balance, fitness_of_all(core));
  if (next && core.can_carry(*next)) return next;
  return c == core.members() ? std::nullopt : std::optional{c};
}

absl::StatusOr<raft::configuration> membership::with_kind(
    const raft::core& core, const std::string& name, member_kind kind) const {
  raft::configuration c = core.members();
  const std::set<node_id> called = members_called(c, name);
  if (called.empty()) {
    return absl::NotFoundError(
        absl::StrCat("there is no member '", escaped(name), "'; there are ", names_of(c)));
  }
  const node_id id = *called.begin();
  if (c.kind_of(id) == kind) return c;
  if (own_.balance.is_on()) {
    return absl::FailedPreconditionError(
        "the leader sets the kinds itself, because it runs with --quorum-hint. Change that option "
        "or --backup-count instead");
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
