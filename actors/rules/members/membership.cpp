// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/membership.hpp"

#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/members/admission.hpp"
#include "actors/rules/members/founding.hpp"
#include "actors/rules/members/goal.hpp"
#include "actors/rules/members/kinds.hpp"
#include "actors/rules/members/reports.hpp"
#include "actors/rules/space_rules.hpp"

#include "instrumentation/planted.hpp"
#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

/// A member that has just stopped still counts as heard. A change that needs it could be neither
/// committed nor undone, so only answers from after the request count.
std::optional<raft::configuration> next_removal(
    const membership& known, const raft::core& core, const raft::configuration& c) {
  const log_time now = core.view().now;
  for (const auto& [name, asked] : known.removals.all()) {
    if (!check_removal(known, core, name).ok()) continue;
    const std::set<node_id> leaving = members_called(c, name);
    if (std::ranges::any_of(leaving, [&](node_id id) { return can_be_relieved(known, core, id); }))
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

/// Whether the member's removal was requested, or a newcomer asks to replace it.
bool is_wanted_without(const membership& known, const std::string& name) {
  return known.removals.contains(name)
         || std::any_of(
             known.peers.hellos().begin(), known.peers.hellos().end(), [&](const auto& other) {
               const peer_hello& g = other.second;
               return g.is_new && (g.name == name || g.is_new->replaces == name);
             });
}

/// Records new addresses and features. A member that is away keeps what it last reported.
void refresh_facts(const connected_members& peers, raft::configuration& c) {
  const membership_setup& own = peers.own();
  for (auto& [id, facts] : c.members) {
    const auto there = peers.hellos().find(id);
    if (id == own.self) {
      facts.address = own.address;
    } else if (there != peers.hellos().end() && !there->second.address.empty()) {
      facts.address = there->second.address;
    }
    facts.offers = peers.offers_of(c, id);
  }
}

}  // namespace

bool waits_for_list(const membership& known, const raft::core& core) {
  const index_t restored_at = core.members().restored_at;
  if (restored_at.is_none() || known.has_list_agreed) return false;
  const membership_setup& own = known.peers.own();
  return (own.listed.size() > 1 || own.joins) && core.view().last.index == restored_at
         && core.is_member();
}

void review_wanted(membership& known, const raft::core& core) {
  if (core.view().role != raft::role_name::leader) return known.wanted.forget_all();
  if (!known.wanted.is_empty())
    known.wanted.review(core.members(), find_pending_features(known, core));
}

std::optional<raft::input> next_change(const membership& known, const raft::core& core) {
  const membership_setup& own = known.peers.own();
  if (core.members().voters.empty()) return form_cluster(known.peers);
  if (!core.may_reconfigure()) return std::nullopt;
  raft::configuration next = core.members();
  if (format_1::is_in_use(next)) {
    const bool is_asked = known.wanted.has_features() || !known.removals.all().empty()
                          || goal_in_force(known.peers, next).is_on();
    if (!is_asked && !known.peers.has_newcomer(next)) return std::nullopt;
    const auto is_leaving = [&](const std::string& name) {
      return is_wanted_without(known, name);
    };
    auto complete =
        format_1::begin_format_2(as_new_cluster(next, own), own, known.peers.hellos(), is_leaving);
    if (!complete) return std::nullopt;
    complete->limits.erase(quota_limit);  // the cluster's state may already exceed the quota
    return raft::reconfigure{*std::move(complete)};
  }
  if (!known.wanted.is_empty() || planted(bug::features_come_unasked))
    known.wanted.apply(find_pending_features(known, core), next);
  refresh_facts(known.peers, next);
  record_options(known.peers, next);
  own.messages.write_to(next);
  drop_needless_successors(known.peers, core, next);
  if (auto without = next_removal(known, core, next)) return raft::reconfigure{*std::move(without)};
  for (const auto& [id, g] : known.peers.hellos()) {
    if (!g.is_new || core.members().members.contains(id)) continue;
    if (!who_cannot_reach(known.peers, core, g).empty() || is_removed_reserve(known, core, g))
      continue;
    if (known.removals.contains(g.name) && !planted(bug::unreachable_newcomer_admitted)) continue;
    raft::configuration with_it = next;
    if (!admit_newcomer(known.peers, g, with_it).ok()) continue;
    if (core.can_carry(with_it)) return raft::reconfigure{std::move(with_it)};
  }
  if (auto balanced = next_balance(known, core, next))
    return raft::reconfigure{*std::move(balanced)};
  if (next == core.members()) return std::nullopt;
  return raft::reconfigure{std::move(next)};
}

absl::Status check_removal(
    const membership& known, const raft::core& core, const std::string& name) {
  const membership_setup& own = known.peers.own();
  raft::configuration next = core.members();
  if (format_1::is_in_use(next)) {
    for (const known_member& m : own.listed)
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
  if (can_be_relieved(known, core, *leaving.begin())) return absl::OkStatus();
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
  const bool is_recent =
      !known.removals.contains(name)
      || core.view().now < later(known.removals.asked_at(name), own.election_timeout_ms);
  const bool may_answer = is_recent && std::ranges::all_of(next.voters, [&](node_id id) {
                            return id == own.self || known.peers.is_connected(id);
                          });
  if (core.can_carry(next) || may_answer) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::Substitute(
          "without $0 a majority of the remaining $1 members must be running and up to date: $2",
          name,
          next.voters.size(),
          names_of_active(next)));
}

}  // namespace atomix::actors
