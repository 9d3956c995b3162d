// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/membership.hpp"

#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/space_rules.hpp"

#include "raft/base/planted.hpp"
#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::actors {
namespace {

std::set<std::string> common(const std::set<std::string>& a, const std::set<std::string>& b) {
  std::set<std::string> both;
  std::set_intersection(a.begin(), a.end(), b.begin(), b.end(), std::inserter(both, both.begin()));
  return both;
}

raft::configuration as_new_cluster(raft::configuration c, const membership_setup& own) {
  c.cluster = own.new_cluster;
  c.limits = own.limits;
  c.features = logged_features(own.features);
  return c;
}

}  // namespace

void membership::greeted(peer_hello g) {
  own_.former_addresses.erase(g.address);
  stopping_.erase(g.id);
  if (g.is_stopping) stopping_.insert(g.id);
  greeted_[g.id] = std::move(g);
}

// An older leader would make a spare a voter. It admits no newcomer that it has not reached.
void membership::reached_by(node_id peer) {
  if (own_.kind == member_kind::active || greeted_.at(peer).features.contains(feature_kinds))
    reached_by_.insert(peer);
}

void membership::left(node_id peer) {
  greeted_.erase(peer);
  reached_by_.erase(peer);
  waiting_since_.erase(peer);
}

void membership::renew(node_id self, std::string uuid) {
  own_.self = self;
  own_.uuid = std::move(uuid);
  own_.replaces.clear();
  reached_by_.clear();
}

// --- A new cluster

std::map<std::string, std::string> membership::newcomers() const {
  std::map<std::string, std::string> seen{{own_.name, own_.uuid}};
  for (const auto& [id, g] : greeted_)
    if (g.is_new && g.is_new->is_blank) seen[g.name] = g.uuid;
  return seen;
}

std::set<std::string> membership::expected() const {
  std::set<std::string> names;
  if (!own_.may_found && !planted(bug::founds_although_forbidden)) return names;
  for (const known_member& m : own_.listed)
    names.insert(m.name);
  return names;
}

/// The one with the lowest UUID writes the first entry, once all see all. The others copy it.
std::optional<raft::input> membership::form_cluster() const {
  for (const auto& [id, g] : greeted_) {
    const auto first = raft::decode_configuration(g.founding.view());
    if (first.ok() && first->members.contains(own_.self)) return raft::found{g.founding};
  }
  const std::set<std::string> names = expected();
  const auto seen = newcomers();
  const bool all_are_here =
      !own_.joins && names.size() == seen.size() && names.size() == greeted_.size() + 1
      && std::all_of(
          seen.begin(), seen.end(), [&](const auto& n) { return names.contains(n.first); });
  if (!all_are_here) return std::nullopt;
  const bool all_agree = std::all_of(greeted_.begin(), greeted_.end(), [&](const auto& other) {
    const auto& n = other.second.is_new;
    return n && n->expected == names && n->seen == seen;
  });
  const bool is_first =
      std::all_of(seen.begin(), seen.end(), [&](const auto& n) { return own_.uuid <= n.second; });
  if (!all_agree || !is_first || !why_kinds_prevent_founding().empty()) return std::nullopt;
  return raft::found{shared_bytes{raft::encode(first_configuration())}};
}

raft::configuration membership::first_configuration() const {
  raft::configuration c = as_new_cluster({}, own_);
  c.voters.insert(own_.self);
  c.members[own_.self] = {own_.uuid, own_.name, own_.address};
  for (const auto& [id, g] : greeted_) {
    c.voters.insert(id);
    c.members[id] = {g.uuid, g.name, g.address};
    c.features = common(c.features, g.features);
    if (g.is_new->kind != member_kind::active) raft::make_spare(c, id, g.is_new->kind);
  }
  if (own_.kind != member_kind::active) raft::make_spare(c, own_.self, own_.kind);
  return c;
}

// --- Changes

std::optional<raft::input> membership::next_step(const raft::core& core) const {
  if (core.members().voters.empty()) return form_cluster();
  if (!core.may_reconfigure()) return std::nullopt;
  raft::configuration next = core.members();
  if (format_1::is_in_use(next)) {
    const bool is_asked = !wanted_.empty() || !to_remove_.empty() || own_.balance.is_on();
    if (!is_asked && !has_newcomer(next)) return std::nullopt;
    const auto is_leaving = [this](const std::string& name) {
      return is_wanted_without(name);
    };
    auto complete =
        format_1::begin_format_2(as_new_cluster(next, own_), own_, greeted_, is_leaving);
    if (!complete) return std::nullopt;
    complete->limits.erase(quota_limit);  // its state may be larger already
    return raft::reconfigure{*std::move(complete)};
  }
  turn_on_wanted(core, next);
  if (wanted_quota_) next.limits[quota_limit] = *wanted_quota_;
  refresh(next);
  drop_needless_successors(core, next);
  if (auto without = next_removal(core, next)) return raft::reconfigure{*std::move(without)};
  for (const auto& [id, g] : greeted_) {
    if (!g.is_new || core.members().members.contains(id)) continue;
    if (!who_cannot_reach(core, g).empty() || is_removed_reserve(core, g)) continue;
    if (to_remove_.contains(g.name) && !planted(bug::unreachable_newcomer_admitted)) continue;
    raft::configuration with_it = next;
    if (!admit(g, with_it).ok()) continue;
    if (core.can_carry(with_it)) return raft::reconfigure{std::move(with_it)};
  }
  if (auto balanced = next_balance(core, next)) return raft::reconfigure{*std::move(balanced)};
  if (next == core.members()) return std::nullopt;
  return raft::reconfigure{std::move(next)};
}

/// A member that has just stopped still counts as heard. A change that needs it could be neither
/// committed nor undone, so only answers from after the request count.
std::optional<raft::configuration> membership::next_removal(
    const raft::core& core, const raft::configuration& c) const {
  const log_time now = core.view().now;
  for (const auto& [name, asked] : to_remove_) {
    if (!check_removal(core, name).ok()) continue;
    const std::set<node_id> leaving = members_called(c, name);
    if (std::ranges::any_of(leaving, [&](node_id id) { return can_be_relieved(core, id); }))
      continue;
    raft::configuration without = c;
    for (const node_id id : leaving)
      erase_member(without, id);
    const std::uint64_t since_ms = now.value() - std::min(now, asked).value();
    if (core.can_carry(without, since_ms) || planted(bug::removal_trusts_old_answers))
      return without;
  }
  return std::nullopt;
}

/// Its removal was requested, or a newcomer asks for its place.
bool membership::is_wanted_without(const std::string& name) const {
  return to_remove_.contains(name)
         || std::any_of(greeted_.begin(), greeted_.end(), [&](const auto& other) {
              const peer_hello& g = other.second;
              return g.is_new && (g.name == name || g.is_new->replaces == name);
            });
}

/// New addresses and programs. What a member that is away has said last stays.
void membership::refresh(raft::configuration& c) const {
  for (auto& [id, facts] : c.members) {
    const auto there = greeted_.find(id);
    if (id == own_.self) {
      facts.address = own_.address;
    } else if (there != greeted_.end() && !there->second.address.empty()) {
      facts.address = there->second.address;
    }
    facts.offers = offers_of(c, id);
  }
}

absl::Status membership::check_removal(const raft::core& core, const std::string& name) const {
  raft::configuration next = core.members();
  if (format_1::is_in_use(next)) {
    const std::string old = who_lacks(feature_format_2);
    if (!old.empty()) {
      return absl::FailedPreconditionError(
          absl::StrCat(
              old, " runs an older program, with which members cannot change: upgrade it first"));
    }
    for (const known_member& m : own_.listed)
      next.members[m.id].name = m.name;
  }
  const std::set<node_id> leaving = members_called(next, name);
  if (leaving.empty()) {
    return absl::NotFoundError(
        absl::StrCat("there is no member '", name, "'; there are ", names_of(next)));
  }
  // A change that has begun cannot be refused: any leader completes it.
  const bool has_begun = std::none_of(leaving.begin(), leaving.end(), [&](node_id id) {
    return next.voters.contains(id) || next.learners.contains(id);
  });
  if (has_begun && !planted(bug::running_removal_refused)) return absl::OkStatus();
  if (can_be_relieved(core, *leaving.begin())) return absl::OkStatus();
  for (const node_id id : leaving)
    erase_member(next, id);
  if (next.voters.empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat(
            name,
            next.spares.empty() ? " is the last member: stop it instead"
                                : " is the last voter: make another member active first"));
  }
  // Right after another change, or an election, healthy members may not have answered yet.
  const bool is_recent = !to_remove_.contains(name)
                         || core.view().now < later(to_remove_.at(name), own_.election_timeout_ms);
  const bool may_answer = is_recent && std::ranges::all_of(next.voters, [this](node_id id) {
                            return id == own_.self || is_connected(id);
                          });
  if (core.can_carry(next) || may_answer) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(
          "without ",
          name,
          " a majority of the remaining ",
          next.voters.size(),
          " members must be running and up to date: ",
          names_of_active(next)));
}

std::set<std::string> membership::heard() const {
  std::set<std::string> names;
  for (const auto& [id, g] : greeted_)
    names.insert(g.name);
  return names;
}

bool membership::has_newcomer(const raft::configuration& c) const {
  return std::any_of(greeted_.begin(), greeted_.end(), [&](const auto& other) {
    return other.second.is_new && !c.voters.contains(other.first)
           && !c.learners.contains(other.first);
  });
}

}  // namespace atomix::actors
