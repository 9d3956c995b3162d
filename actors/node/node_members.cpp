// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_members.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/former_leader.hpp"
#include "actors/node/node_comparison.hpp"
#include "actors/node/node_damage.hpp"
#include "actors/node/node_kinds.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/members/admission.hpp"
#include "actors/rules/members/goal.hpp"
#include "actors/rules/members/reports.hpp"
#include "actors/rules/replica_start.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/permanent_error.hpp"
#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::actors {
namespace {

bool is_leader(node_self self) {
  return self->state.core->view().role == raft::role_name::leader;
}

bool is_on_list(const std::vector<known_member>& members, const std::string& name) {
  return std::any_of(
      members.begin(), members.end(), [&](const known_member& m) { return m.name == name; });
}

/// Logs once for each set of features that all members have and do not use yet.
void announce_upgrade(node_self self, const pending_features& pending) {
  auto& s = self->state;
  const std::string names = s.news.take_ready(pending, is_leader(self));
  if (names.empty()) return;
  s.parts.log(
      severity::info,
      absl::Substitute(
          "all members have features that are not on yet: '$0' ($1). Until one is needed, members "
          "can go back to their earlier program. To turn them on, use: atomix upgrade finish.",
          names,
          programs_of(s.members->peers)));
}

void announce_features(node_self self, const roster& now) {
  auto& s = self->state;
  const std::string added = s.news.take_turned_on(now.features, now.pending);
  if (added.empty()) return;
  s.parts.log(
      severity::info,
      absl::StrCat("the cluster now uses '", added, "'. Programs without that cannot be members."));
}

void announce_balance(node_self self, const balance_status& now) {
  const auto& s = self->state;
  const balance_status& before = s.told.last_roster().balance;
  if (!now.unused_options.empty() && now.unused_options != before.unused_options)
    s.parts.log(severity::warning, now.unused_options + ".");
  const bool is_same =
      now.quorum_hint == before.quorum_hint && now.backup_count == before.backup_count;
  if (is_same || !is_leader(self)) return;
  s.parts.log(
      severity::info,
      now.quorum_hint == 0 ? "balancing is off."
                           : absl::Substitute(
                                 "the goal of balancing is $0 active and $1 passive.",
                                 now.quorum_hint,
                                 now.backup_count));
}

void tell(node_self self) {
  auto& s = self->state;
  // A cluster that a power cut could undo must not be known to others: it would be formed twice.
  const bool is_founded = !s.core->configured_by().index.is_none();
  if ((is_founded && !s.saves.has_log()) || s.standing.is_founding()) return;
  if (auto values = s.members->reserve.update_note(*s.core))
    s.parts.notes.write_later(*s.parts.disk, note::reserve, *std::move(values), [](const auto&) {});
  note_cluster(self);
  roster now{own_hello(*s.members, *s.core), list_members(*s.members, *s.core), {}, {}, {}};
  if (!s.core->is_cluster_tentative()) now.cluster = now.mine.cluster;
  const bool is_settled = s.core->is_settled();
  if (is_settled) {
    const raft::entry_id configured = s.core->configured_by();
    now.settled = configured.index;
    now.settled_term =
        configured.term.is_none() ? s.core->term_at(s.core->view().commit) : configured.term;
  }
  now.features = is_settled ? s.core->members().features : s.told.last_roster().features;
  now.quota_bytes = is_settled ? quota_of(s.core->members()) : s.told.last_roster().quota_bytes;
  s.parts.view->missing = now.trouble = what_is_missing(*s.members, *s.core);
  now.restored_from = s.core->members().restored_from;
  now.asks_list = waits_for_list(*s.members, *s.core);
  now.awaits_init = waits_for_init(*s.members, *s.core) && !s.parts.on_admitted;
  if (now.asks_list && !s.told.last_roster().asks_list) s.parts.log(severity::info, now.trouble);
  s.parts.view->heard = s.members->peers.names();
  now.kind = s.members->reserve.newest(*s.core).kind_of(s.parts.options.self);
  if (now.kind == member_kind::reserve) now.cluster = s.members->reserve.newest(*s.core).cluster;
  now.pending = find_pending_features(*s.members, *s.core);
  now.balance = report_goal(s.members->peers, s.members->reserve.newest(*s.core));
  announce_balance(self, now.balance);
  announce_features(self, now);
  announce_upgrade(self, now.pending);
  const bool has_other_members = now.members != s.told.last_roster().members;
  if (!s.told.update_roster(now)) return;
  const bool is_known = !format_1::is_in_use(s.members->reserve.newest(*s.core));
  if (is_known && has_other_members && s.parts.on_members) s.parts.on_members(now.members);
  s.parts.view->members = now.members;
  std::set<node_id> numbers;
  for (const known_member& m : now.members) {
    if (!m.id.is_none()) s.parts.view->names[m.id] = m.name;
    numbers.insert(m.id);
  }
  if (has_other_members) compare_with(self, numbers);
  self->send(s.actors.peers, now);
  self->send(s.actors.gateway, now);
  if (s.actors.snapshots) self->send(s.actors.snapshots, now);
}

/// Returns the outcome of a removal, or nothing if it is still pending.
std::optional<absl::Status> outcome_of(node_self self, const removal& r) {
  auto& s = self->state;
  if (!is_leader(self))
    return absl::UnavailableError("the leader has changed meanwhile: ask the new one");
  const bool is_there = is_on_list(list_members(*s.members, *s.core), r.name);
  const bool is_committed = s.core->is_settled() || planted(bug::removal_answered_early);
  if (!is_there && is_committed) return absl::OkStatus();
  if (!is_there || !s.core->may_reconfigure()) return std::nullopt;
  if (absl::Status can = check_removal(*s.members, *s.core, r.name); !can.ok()) return can;
  return std::nullopt;
}

void answer_removals(node_self self) {
  self->state.requests.answer_removals([self](const removal& r) {
    auto outcome = outcome_of(self, r);
    if (outcome) self->state.members->removals.keep(r.name);
    return outcome;
  });
}

/// With TLS, a server's name is its principal, unless it has the shared certificate.
void announce_admissions(node_self self, const raft::configuration& before) {
  const auto& s = self->state;
  if (before.members.empty()) return;
  for (const auto& [id, facts] : s.core->members().members) {
    if (before.members.contains(id)) continue;
    s.parts.log(
        severity::info,
        absl::StrCat(
            "the server ", in_quotes(facts.name), " at ", facts.address, " joins the cluster."));
  }
}

void announce_cluster(node_self self, const raft::configuration& first) {
  self->state.parts.log(
      severity::info,
      absl::Substitute(
          "created the new, empty cluster $0 with the members $1.",
          first.cluster,
          names_of(first)));
}

void found_cluster(node_self self, const raft::found& in) {
  auto& s = self->state;
  const auto first = raft::decode_configuration(in.configuration.view());
  if (!first.ok() || !s.core->view().last.index.is_none() || s.standing.is_founding()) return;
  announce_cluster(self, *first);
  if (first->founded_at.is_none()) return step(self, in);
  sometimes(probe::cluster_founded);  // the snapshot stands for the first entry
  s.standing.begin_founding();
  self->send(s.actors.snapshots, first_snapshot_wanted{*first});
}

/// A learner that has no entry yet cannot learn from the log that it is removed. It would ask to
/// join again.
void change_members(node_self self, const raft::input& change) {
  auto& s = self->state;
  if (const auto* first = std::get_if<raft::found>(&change)) return found_cluster(self, *first);
  const raft::configuration before = s.core->members();
  step(self, change);
  announce_admissions(self, before);
  for (const auto& [id, facts] : before.members) {
    if (s.core->members().members.contains(id) || !s.members->peers.is_newcomer(id)) continue;
    if (planted(bug::unreachable_newcomer_admitted)) continue;
    if (before.kind_of(id) == member_kind::reserve) s.members->newcomers.on_reserve_removed(id);
    s.members->left(id);
    self->send(
        s.actors.peers,
        turn_away{
            id, absl::AbortedError(absl::StrCat(facts.name, " was removed from the cluster"))});
  }
}

/// Whether another id of this server is a member. A server that repairs itself may have had several
/// ids, and the cluster may admit one of them again. While it catches up, it then reads the earlier
/// removal of that id. An operator's removal takes all ids of a name.
bool has_other_id(const raft::configuration& c, const membership_setup& own) {
  return std::ranges::any_of(c.members, [&own](const auto& each) {
    return each.first != own.self && each.second.name == own.name
           && each.second.address == own.address;
  });
}

/// Returns false if this member must stop.
bool may_go_on(node_self self) {
  auto& s = self->state;
  const raft::configuration& c = s.core->members();
  const bool is_member = s.core->is_member();
  if (s.standing.was_member() && !is_member && s.core->is_settled()
      && !has_other_id(c, s.members->peers.own())) {
    fail(self, permanent(absl::FailedPreconditionError(expelled{}.why)));
    return false;
  }
  if (is_member) s.standing.note_membership();
  if (const absl::Status same = s.members->peers.own().messages.check(c); !same.ok()) {
    fail(self, same);
    return false;
  }
  const std::string lacking = s.members->peers.lacks(c);
  if (lacking.empty()) return true;
  fail(
      self,
      absl::FailedPreconditionError(
          absl::Substitute(
              "the cluster uses '$0', which this program does not have: run a newer one",
              lacking)));
  return false;
}

}  // namespace

void follow_members(node_self self) {
  auto& s = self->state;
  const configuration_state now{
      s.core->configured_by(), s.core->is_settled(), s.core->may_reconfigure()};
  const bool has_changed = s.standing.look(now);
  // Any answer of a member may allow a change that waits. Only a leader makes changes.
  const bool waits =
      s.requests.has_changes() || !s.members->wanted.is_empty()
      || (s.core->may_reconfigure() && s.members->peers.has_newcomer(s.core->members()));
  if (!has_changed && !waits) return;
  if (s.parts.members.new_cluster.empty() || !may_go_on(self)) return;
  if (has_changed) tell_reserves(self);
  review_wanted(*s.members, *s.core);
  const auto next = next_change(*s.members, *s.core);
  if (next) change_members(self, *next);
  answer_removals(self);
  if (has_changed || next) tell(self);
  follow_kinds(self);
}

void begin_renewal(node_self self) {
  auto& s = self->state;
  if (!s.standing.begin_renewal()) return;
  s.parts.log(
      severity::warning,
      absl::StrCat(
          s.parts.members.name,
          " lacks entries that it has acknowledged: its disk was put back to an earlier state, "
          "or has lost writes. It may have forgotten votes too, so it does not vote until it has "
          "caught up as a new member of the same name."));
  const std::string uuid = fresh_uuid(s.parts.options.seed + s.parts.options.self.value());
  s.parts.notes.write_later(
      *s.parts.disk, note::renewed, {uuid}, [me = node_actor{self}, uuid](const absl::Status& why) {
        if (!why.ok()) return caf::anon_send(me, log_failed{why});
        caf::anon_send(me, number_renewed{id_of(uuid), uuid});
      });
}

void finish_renewal(node_self self, const number_renewed& now) {
  auto& s = self->state;
  s.standing.finish_renewal();
  s.parts.options.self = now.self;
  s.parts.view->raft.self = now.self;
  s.parts.view->names[now.self] = s.parts.members.name;
  s.members->peers.renew(now.self, now.uuid);
  // Its earlier replies must not count for the new id.
  s.gathered.urgent.clear();
  s.gathered.after_save.clear();
  s.saves.take_messages([](const auto&) { return true; });
  self->send(s.actors.applier, number_renewed{now});
  step(self, raft::renumbered{now.self});
}

void on_peer_hello(node_self self, peer_greeted greeted) {
  auto& s = self->state;
  peer_hello& said = greeted.said;
  const node_id peer = said.id;
  if (is_leader(self)) {
    const absl::Status welcome = check_newcomer(*s.members, *s.core, said);
    if (!welcome.ok()) self->send(s.actors.peers, turn_away{peer, welcome});
    if (!welcome.ok() && !absl::IsUnavailable(welcome)) return;
  }
  s.parts.view->names[peer] = said.name;
  const bool is_confirmed = s.members->peers.own().former_addresses.contains(said.address);
  s.members->peers.greeted(std::move(said));
  s.comparison.start_over();
  if (greeted.knows_us) s.members->peers.reached_by(peer);
  // If this fails, the address is avoided again after a restart, until the next hello.
  if (is_confirmed) {
    s.parts.notes.write_later(
        *s.parts.disk,
        note::former_addresses,
        s.members->peers.own().former_addresses,
        [](const auto&) {});
  }
  s.standing.look_again();
}

void want_init(node_self self, const init_wanted& order) {
  auto& s = self->state;
  const membership_setup& own = s.members->peers.own();
  const bool is_empty =
      s.core->view().last.index.is_none() && own.own_cluster.empty() && !s.parts.on_admitted;
  if (!is_empty || own.has_init_order) return;
  s.parts.log(severity::info, "atomix init asks to create a new cluster.");
  s.members->peers.order_init(order.begins_behind);
  s.standing.look_again();
}

void on_list_agrees(node_self self) {
  self->state.members->has_list_agreed = true;
  self->state.standing.look_again();
}

void on_refused(node_self self, const refused_by_member& refusal) {
  auto& s = self->state;
  if (std::exchange(s.members->last_refusal, refusal.why) != refusal.why) s.standing.look_again();
}

void want_features(node_self self, const features_wanted& order) {
  self->state.members->wanted.want(order.features);
}

void remove_member(node_self self, const removal& order) {
  auto& s = self->state;
  if (!is_leader(self)) return order.done(refusal_by_follower(s.parts.members.name));
  if (absl::Status can = check_removal(*s.members, *s.core, order.name); !can.ok())
    return order.done(can);
  s.members->removals.add(order.name, s.core->view().now);
  s.requests.add(order);
}

}  // namespace atomix::actors
