// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/admin_requests.hpp"

#include "actors/base/cluster_names.hpp"
#include "actors/base/escaped_text.hpp"
#include "actors/gateway/session_requests.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

// An administrator whose request is in progress. A change is logged before it begins, because it
// may take effect after its client has gone, or after this member has stopped leading.
class requester {
 public:
  requester(gateway_self self, const client_connection& client, const std::string& principal)
      : gateway_(self),
        log_(self->state.world.log),
        connection_(client.id),
        who_(describe_caller("an administrator", principal, client.remote)) {}

  [[nodiscard]] net::connection_id connection() const { return connection_; }

  // Only the first call logs: a request that waits is examined again and again.
  void asks_to(std::string change) {
    if (!change_.empty()) return;
    change_ = std::move(change);
    log_(severity::info, absl::StrCat(who_, " asks to ", change_, "."));
  }
  void log_failure(const absl::Status& outcome) const {
    if (outcome.ok() || change_.empty()) return;
    log_(
        severity::info,
        absl::StrCat("the request to ", change_, " has ended with an error: ", outcome.message()));
  }
  // Returns a callback that sends its outcome back to the gateway.
  template <class Outcome>
  [[nodiscard]] auto report_as() const {
    return [*this](const absl::Status& outcome) {
      log_failure(outcome);
      caf::anon_send(gateway_, Outcome{connection_, outcome});
    };
  }

 private:
  gateway_actor gateway_;
  log_sink log_;
  net::connection_id connection_;
  std::string who_;
  std::string change_;  // empty until it is logged
};

void transfer_leadership(gateway_self self, requester by, const std::string& to) {
  const auto& members = self->state.roster.members;
  const auto member = std::ranges::find(members, to, &known_member::name);
  if (!to.empty() && member == members.end()) {
    const auto names = absl::StrJoin(
        members, ", ", [](std::string* out, const known_member& m) { out->append(m.name); });
    return by.report_as<handed_over>()(absl::NotFoundError(
        absl::StrCat("there is no member '", escaped(to), "'; there are ", names)));
  }
  const node_id successor = member == members.end() ? node_id{} : member->id;
  if (self->state.leads() && successor != self->state.roster.mine.id)
    by.asks_to("hand leadership over to " + (to.empty() ? "another member" : in_quotes(to)));
  self->send(self->state.actors.node, hand_over{successor, by.report_as<handed_over>()});
}

void request_removal(gateway_self self, requester by, const std::string& name) {
  const auto& s = self->state;
  if (s.leads() && std::ranges::contains(s.roster.members, name, &known_member::name))
    by.asks_to("remove the member " + in_quotes(name));
  self->send(s.actors.node, removal{name, by.report_as<member_removed>()});
}

void send_snapshot_part(gateway_self self, net::connection_id to, const wire::SnapshotRequest& r) {
  const auto& s = self->state;
  if (!s.clients.contains(to)) return;
  auto [wanted, refusal] = s.features.check({feature_snapshots});
  if (!wanted.empty() && s.leads())
    return await_features(self, std::move(wanted), [=] { send_snapshot_part(self, to, r); });
  if (!wanted.empty())
    refusal = "snapshots are not on yet: ask the leader, or use: atomix upgrade finish";
  // A member that has just started does not know the features yet. Its applier checks them later.
  const bool may_be_on =
      s.roster.features.contains(feature_snapshots) || s.roster.settled.is_none();
  if (refusal.empty() && !may_be_on)
    refusal = "the members run programs without snapshots: upgrade them first";
  if (s.roster.kind == member_kind::reserve) refusal = "a reserve has no data: ask another member";
  if (!refusal.empty()) return respond(self, to).mutable_snapshot()->set_error(refusal);
  part_wanted what = wanted_by({node_id{r.client()}, to}, r);
  what.cuts_log = r.cuts_log();
  what.remote = s.clients.at(to).remote;
  self->send(s.actors.snapshots, std::move(what));
}

// `asked` are the features that this request has asked for so far.
void finish_upgrade(gateway_self self, requester by, std::set<std::string> asked) {
  const auto& s = self->state;
  const net::connection_id to = by.connection();
  if (!s.clients.contains(to)) return;
  for (const auto& [feature, lacking] : s.roster.pending)
    asked.insert(feature);
  auto [wanted, refusal] = s.features.check(asked);
  const bool is_committed =
      s.roster.settled >= s.roster.mine.configured || planted(bug::finish_answered_early);
  absl::Status outcome;
  if (!s.leads()) {
    outcome = absl::UnavailableError(absl::StrCat(s.setup.name, " does not lead: ask the leader"));
  } else if (!refusal.empty()) {
    outcome = absl::FailedPreconditionError(refusal);
  } else if (!wanted.empty() || !is_committed) {
    if (!wanted.empty()) by.asks_to("finish the upgrade");
    return await_features(self, std::move(wanted), [=] { finish_upgrade(self, by, asked); });
  }
  by.log_failure(outcome);
  auto* reply = respond(self, to).mutable_upgrade_finished();
  reply->set_code(static_cast<std::uint32_t>(outcome.code()));
  reply->set_error(std::string(outcome.message()));
  for (const std::string& feature : asked)
    if (s.roster.features.contains(feature)) reply->add_features(feature);
}

void answer_quota(gateway_self self, net::connection_id to, const absl::Status& outcome) {
  auto* reply = respond(self, to).mutable_quota_set();
  reply->set_code(static_cast<std::uint32_t>(outcome.code()));
  reply->set_error(std::string(outcome.message()));
}

// A committed quota limits writes only after the next measurement, which may wait for the disk.
void confirm_quota_when_in_force(gateway_self self, net::connection_id to) {
  const auto& s = self->state;
  if (!s.clients.contains(to)) return;
  if (s.leads() && s.space.quota_in_force() != s.roster.quota_bytes)
    return await_features(self, {}, [=] { confirm_quota_when_in_force(self, to); });
  answer_quota(self, to, absl::OkStatus());
}

void set_quota(gateway_self self, requester by, std::uint64_t bytes) {
  const auto& s = self->state;
  const net::connection_id to = by.connection();
  if (!s.clients.contains(to)) return;
  absl::Status outcome;
  if (bytes != 0 && (bytes < quota_bytes_min || bytes > data_room::unlimited / 2)) {
    outcome = absl::InvalidArgumentError("a quota is at least 64 KiB, and below 2^62 bytes");
  } else if (!s.leads()) {
    outcome = absl::UnavailableError(absl::StrCat(s.setup.name, " does not lead: ask the leader"));
  } else if (s.roster.cluster.empty() || s.roster.pending.contains(feature_snapshots)) {
    outcome = absl::FailedPreconditionError("a quota needs snapshots: use atomix upgrade finish");
  } else if (s.roster.quota_bytes != bytes || s.roster.settled.is_none()) {
    by.asks_to(
        bytes == 0 ? "remove the quota" : absl::StrCat("set the quota to ", bytes, " bytes"));
    self->send(s.actors.node, quota_wanted{bytes});
    return await_features(self, {}, [=] { set_quota(self, by, bytes); });
  } else {
    return confirm_quota_when_in_force(self, to);
  }
  by.log_failure(outcome);
  answer_quota(self, to, outcome);
}

std::string describe_goal(balance_goal goal) {
  if (!goal.is_on()) return "turn balancing off";
  return absl::Substitute(
      "set the goal of balancing to $0 active and $1 passive", goal.quorum_hint, goal.backup_count);
}

void set_balance(gateway_self self, requester by, balance_goal goal) {
  const auto& s = self->state;
  const net::connection_id to = by.connection();
  if (!s.clients.contains(to)) return;
  std::set<std::string> needed{feature_balance_goal};
  if (goal.is_on()) needed.insert(feature_kinds);
  auto [wanted, refusal] = s.features.check(needed);
  const balance_status& now = s.roster.balance;
  const bool is_committed = now.is_set && goal == balance_goal{now.quorum_hint, now.backup_count}
                            && !s.roster.settled.is_none();
  absl::Status outcome;
  if (std::max(goal.quorum_hint, goal.backup_count) > balance_goal::count_max) {
    outcome = absl::InvalidArgumentError("a goal has at most 1000 voters and 1000 passive members");
  } else if (!goal.is_on() && goal.backup_count != 0) {
    outcome = absl::InvalidArgumentError("a goal with passive members needs voters, too");
  } else if (!s.leads()) {
    outcome = absl::UnavailableError(absl::StrCat(s.setup.name, " does not lead: ask the leader"));
  } else if (!refusal.empty()) {
    outcome = absl::FailedPreconditionError(refusal);
  } else if (!is_committed) {
    by.asks_to(describe_goal(goal));
    if (wanted.empty()) self->send(s.actors.node, balance_wanted{goal});
    return await_features(self, std::move(wanted), [=] { set_balance(self, by, goal); });
  }
  by.log_failure(outcome);
  auto* reply = respond(self, to).mutable_balance_set();
  reply->set_code(static_cast<std::uint32_t>(outcome.code()));
  reply->set_error(std::string(outcome.message()));
}

void set_kind(gateway_self self, requester by, const wire::SetKind& r) {
  const auto& s = self->state;
  const auto done = by.report_as<kind_changed>();
  if (!s.leads())
    return done(absl::UnavailableError(s.setup.name + " does not lead: ask the leader"));
  auto [wanted, refusal] = s.features.check({feature_kinds});
  if (!refusal.empty()) return done(absl::FailedPreconditionError(refusal));
  if (!wanted.empty())
    return await_features(self, std::move(wanted), [=] { set_kind(self, by, r); });
  const member_kind kind = member_kind_from(r.kind());
  const auto member = std::ranges::find(s.roster.members, r.name(), &known_member::name);
  if (member != s.roster.members.end() && member->kind != kind) {
    by.asks_to(
        absl::StrCat("make the member ", in_quotes(r.name()), " ", std::string{to_string(kind)}));
  }
  self->send(s.actors.node, kind_change{r.name(), kind, by.report_as<kind_changed>()});
}

}  // namespace

absl::Status administer(
    gateway_self self, const client_connection& client, const wire::Request& r) {
  auto& s = self->state;
  const std::string& caller =
      r.has_snapshot() ? r.snapshot().caller() : r.transfer_leadership().caller();
  if (!caller.empty() && !may_name_callers(s, client))
    return absl::PermissionDeniedError("only members may call on behalf of others");
  const std::string& principal = caller.empty() ? client.principal : caller;
  auto verdict = s.access.authorize_administration(principal, s.roster, s.elected.term);
  if (!verdict.ok()) return verdict;
  if (r.has_end_session())
    return close_as_administrator(self, client, session_id{r.end_session().session()});
  const requester by{self, client, principal};
  if (r.has_transfer_leadership()) {
    transfer_leadership(self, by, r.transfer_leadership().to());
  } else if (r.has_remove_member()) {
    request_removal(self, by, r.remove_member().name());
  } else if (r.has_set_kind()) {
    set_kind(self, by, r.set_kind());
  } else if (r.has_set_balance()) {
    set_balance(self, by, {r.set_balance().quorum_hint(), r.set_balance().backup_count()});
  } else if (r.has_set_quota()) {
    set_quota(self, by, r.set_quota().bytes());
  } else if (r.has_list_sessions()) {
    const bool fits = client.status_requests < statuses_max;
    if (auto ok = check_limit(fits, "questions for the sessions"); !ok.ok()) return ok;
    list_sessions(self, client.id, session_id{r.list_sessions().after()});
  } else if (r.has_finish_upgrade()) {
    finish_upgrade(self, by, {});
  } else {
    send_snapshot_part(self, client.id, r.snapshot());
  }
  return absl::OkStatus();
}

absl::Status answer_init(
    gateway_self self, const client_connection& client, const wire::InitCluster& r) {
  const auto& s = self->state;
  const cluster_names own{s.setup.cluster, s.setup.cluster_alias};
  if (auto ok = check_wanted_cluster(own, r.cluster()); !ok.ok()) return ok;
  if (r.begins_behind() >= std::uint64_t{1} << 62U)
    return absl::InvalidArgumentError("a log begins below 2^62: check the clock of atomix init");
  const std::optional<newcomer>& is_new = s.roster.mine.is_new;
  wire::InitState& state = *respond(self, client.id).mutable_init_state();
  state.set_name(s.setup.name);
  state.set_has_data(!is_new || !is_new->is_blank || !is_new->log_of.empty());
  state.set_knows_leader(!s.announced.leader.is_none());
  if (!s.setup.replaces.empty()) return absl::OkStatus();
  for (const member& m : s.setup.members) {
    wire::Member& listed = *state.add_listed();
    listed.set_name(m.name);
    listed.set_address(m.address.to_string());
  }
  if (!r.only_asks() && !state.has_data() && !s.setup.members.empty())
    self->send(s.actors.node, init_wanted{index_t{r.begins_behind()}});
  return absl::OkStatus();
}

void answer_transfer(gateway_self self, const handed_over& h) {
  if (!self->state.clients.contains(h.asked_by)) return;
  auto* reply = respond(self, h.asked_by).mutable_leadership_transferred();
  reply->set_code(static_cast<std::uint32_t>(h.outcome.code()));
  reply->set_error(std::string(h.outcome.message()));
  for (const known_member& m : self->state.roster.members)
    if (m.id == self->state.announced.leader) reply->set_leader(m.name);
}

void answer_kind_change(gateway_self self, const kind_changed& k) {
  if (!self->state.clients.contains(k.asked_by)) return;
  auto* reply = respond(self, k.asked_by).mutable_kind_set();
  reply->set_code(static_cast<std::uint32_t>(k.outcome.code()));
  reply->set_error(std::string(k.outcome.message()));
}

void answer_removal(gateway_self self, const member_removed& r) {
  if (!self->state.clients.contains(r.asked_by)) return;
  auto* reply = respond(self, r.asked_by).mutable_member_removed();
  reply->set_code(static_cast<std::uint32_t>(r.outcome.code()));
  reply->set_error(std::string(r.outcome.message()));
}

}  // namespace atomix::actors
