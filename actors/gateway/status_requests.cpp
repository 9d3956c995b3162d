// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/status_requests.hpp"

#include "actors/base/status_reply.hpp"
#include "actors/base/version.hpp"
#include "actors/gateway/client_limits.hpp"
#include "actors/gateway/command_flow.hpp"
#include "actors/gateway/session_requests.hpp"

#include <set>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

void set_latencies(wire::Latencies& out, const latency_histogram& from) {
  out.mutable_counts()->Add(from.counts.begin(), from.counts.end());
  out.set_sum_us(from.sum_us);
}

void set_summary(wire::Summary& out, const resource_summary& from) {
  out.set_type(from.type);
  out.set_name(from.name);
  out.set_sessions(from.sessions);
  for (const resource_summary::figure& f : from.figures) {
    wire::Summary::Figure& added = *out.add_figures();
    added.set_name(f.name);
    added.set_value(f.value);
  }
}

// Returns the sessions' labels in the order of `sessions`; empty if none is known.
std::string labels_of(const session_faces& faces, const std::vector<session_id>& sessions) {
  std::string text;
  bool is_known = false;
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    if (i == resources::summary_view::sessions_max) return is_known ? text + "; ..." : "";
    const std::string& label = faces.of(sessions[i]).label;
    is_known = is_known || !label.empty();
    text += (i == 0 ? "" : "; ") + (label.empty() ? "-" : label);
  }
  return is_known ? text : "";
}

// A page without TLS has no principal, and so is no administrator once there are rules.
void add_for_administrator(
    const gateway_state& s,
    const status_scope& scope,
    const applier_view& applier,
    wire::StatusReply& out) {
  if (!s.access.knows_rules(s.roster, s.elected.term)) return;
  if (!s.access.guard().rules.is_administrator(scope.reader.value_or(""))) return;
  for (const auto& [type, count] : applier.resource_counts) {
    wire::Summary::Figure& row = *out.add_resource_counts();
    row.set_name(type);
    row.set_value(count);
  }
  if (!s.leads()) return;
  for (const session_view& each : applier.session_list)
    write_session(s, each, log_time{out.log_time_ms()}, *out.add_session_list());
}

void add_holders(
    const gateway_state& s,
    const status_scope& scope,
    const applier_view& applier,
    wire::StatusReply& out) {
  if (scope.reader && !s.access.knows_rules(s.roster, s.elected.term)) return;
  for (const resource_holder& h : applier.holders) {
    if (scope.reader && !s.access.guard().rules.may_read(*scope.reader, h.name)) continue;
    wire::Holder& row = *out.add_holders();
    row.set_type(h.type);
    row.set_name(h.name);
    row.set_holder(h.holder);
    row.set_token(h.token);
    row.set_count(h.count);
    row.mutable_members()->Add(h.members.begin(), h.members.end());
    row.set_session(h.session);
    row.set_label(s.faces.of(session_id{h.session}).label);
  }
  for (std::size_t i = 0; i < applier.summaries.size(); ++i) {
    const resource_summary& each = applier.summaries[i];
    if (scope.reader && !s.access.guard().rules.may_read(*scope.reader, each.name)) continue;
    wire::Summary& row = *out.add_summaries();
    set_summary(row, each);
    row.set_labels(labels_of(s.faces, applier.summarized.at(i)));
  }
  add_for_administrator(s, scope, applier, out);
}

void write_balance(const balance_status& from, wire::BalanceStatus& out) {
  out.set_quorum_hint(from.quorum_hint);
  out.set_backup_count(from.backup_count);
  out.set_is_set(from.is_set);
  out.set_unused_options(from.unused_options);
}

void add_pending_features(const pending_features& pending, wire::StatusReply& out) {
  for (const auto& [feature, lacking] : pending) {
    wire::PendingFeature& row = *out.add_pending_features();
    row.set_name(feature);
    row.mutable_lacking()->Add(lacking.begin(), lacking.end());
  }
}

std::string shown_name(const gateway_state& s, const status_scope& scope, const std::string& name) {
  const bool may_read = !scope.reader
                        || (s.access.knows_rules(s.roster, s.elected.term)
                            && s.access.guard().rules.may_read(*scope.reader, name));
  return may_read ? name : "(hidden by the access rules)";
}

void set_faulty_resources(
    const gateway_state& s,
    const status_scope& scope,
    const node_view& node,
    const applier_view& applier,
    wire::StatusReply& out) {
  out.clear_differences();
  for (const state_difference& d : node.differences) {
    wire::StateDifference& row = *out.add_differences();
    row.set_member(d.member);
    row.set_resource(shown_name(s, scope, d.resource));
    row.set_index(d.index);
  }
  out.set_full_stores(applier.full.count);
  if (applier.full.count > 0) out.set_first_full_store(shown_name(s, scope, applier.full.first));
  if (!applier.unfinished_import.empty())
    out.set_unfinished_import(shown_name(s, scope, applier.unfinished_import));
  if (applier.unmigrated.count == 0) return;
  out.set_unmigrated(applier.unmigrated.count);
  out.set_first_unmigrated(shown_name(s, scope, applier.unmigrated.first));
}

local_figures local_figures_of(
    const gateway_state& s, const node_view& node, const applier_view& applier) {
  queue_level statuses{"connection_status_requests", statuses_max};
  for (const auto& [id, client] : s.clients)
    statuses.note(client.status_requests);
  local_figures found{s.clients.size(), s.access.denied(), {}};
  found.member_reads = applier.member_reads;
  found.reads = applier.reads;
  found.read_waits = s.reads.waits();
  found.traffic = *s.world.traffic;
  found.sessions_expired = s.expiries.total();
  found.refused_by_quota = s.space.refused_by_quota();
  found.refused_by_disks = s.space.refused_by_disks();
  for (const std::vector<queue_level>& more :
       {s.sessions.session_queues(s.setup.connection),
        s.reads.queues(s.setup.connection),
        std::vector{s.sessions.connection_queue(), s.openings.queue(), statuses},
        node.queues,
        applier.queues,
        s.world.network->queues()})
    found.queues.insert(found.queues.end(), more.begin(), more.end());
  return found;
}

void set_damage(const damage_status& from, wire::StatusReply& reply) {
  if (from.found == 0 && !from.scrubbed_ms_ago) return;
  wire::DamageStatus& out = *reply.mutable_damage();
  out.set_found(from.found);
  out.set_mended(from.mended);
  out.set_cause(from.cause);
  out.set_action(from.action);
  out.set_may_pass(from.may_pass);
  if (from.scrubbed_ms_ago) out.set_scrubbed_ms_ago(*from.scrubbed_ms_ago);
}

void set_space(const snapshot_view& snapshot, wire::StatusReply& out) {
  out.set_log_bytes(snapshot.log_bytes);
  out.set_snapshot(snapshot.newest.index.value());
  out.set_snapshot_bytes(snapshot.bytes);
  out.set_snapshot_in_progress(snapshot.is_busy);
  out.set_log_lacks_room(snapshot.log_lacks_room);
  out.set_knows_disk(snapshot.free_bytes.has_value());
  out.set_disk_free_bytes(snapshot.free_bytes.value_or(0));
  out.set_unfit_snapshot_bytes(snapshot.unfit_bytes);
}

wire::StatusReply status_of(
    const gateway_state& s,
    const node_view& node,
    const applier_view& applier,
    const snapshot_view& snapshot) {
  const raft::status& raft = node.status;
  wire::StatusReply out;
  out.set_cluster(s.setup.cluster);
  out.set_cluster_alias(s.setup.cluster_alias);
  out.set_id(s.roster.mine.id.value());
  out.set_name(s.setup.name);
  const bool is_spare =
      s.roster.kind != member_kind::active && raft.role != raft::role_name::leader;
  out.set_role(
      std::string(is_spare ? atomix::to_string(s.roster.kind) : raft::to_string(raft.role)));
  out.set_term(raft.state.term.value());
  out.set_leader(raft.leader.value());
  out.set_commit(raft.commit.value());
  out.set_last(raft.last.index.value());
  out.set_log_time_ms(raft.now.value());
  out.set_version(version);
  out.set_applied(applier.applied.value());
  out.set_sessions(applier.sessions);
  out.set_resources(applier.resources);
  out.set_machine_exceptions(applier.machine_exceptions);
  set_space(snapshot, out);
  set_damage(snapshot.damage, out);
  out.set_leader_for_ms(node.activity.leader_for_ms);
  out.set_leader_changes(node.activity.leader_changes);
  set_latencies(*out.mutable_writes(), node.activity.writes);
  set_latencies(*out.mutable_syncs(), node.activity.syncs);
  out.set_cluster_uuid(s.roster.cluster);
  // A log of format 1 has no UUID, and no entry that names its members.
  const bool changes = !s.roster.cluster.empty() && s.roster.settled.is_none();
  out.set_members_change(changes && raft.role == raft::role_name::leader);
  out.set_relays(true);  // for clients of 0.13.0
  if (node.distance.clock_ahead_ms) out.set_clock_ahead_ms(*node.distance.clock_ahead_ms);
  out.set_majority_round_trip_ms(node.distance.majority_round_trip_ms);
  out.set_leader_round_trip_ms(node.distance.leader_round_trip_ms);
  out.set_election_timeout_ms(node.distance.election_timeout_ms);
  out.set_trouble(s.roster.trouble);
  out.set_recent_sync_ms(node.activity.recent_sync_ms);
  out.set_directory_is_gone(node.directory_is_gone);
  out.set_quota_bytes(s.roster.quota_bytes);
  write_balance(s.roster.balance, *out.mutable_balance());
  out.set_refuses_data(why_data_is_refused(s));
  add_pending_features(s.roster.pending, out);
  for (const known_member& m : s.roster.members) {
    auto* member = out.add_members();
    member->set_id(m.id.value());
    member->set_name(m.name);
    member->set_address(m.address);
    member->set_learns(!m.votes);
    member->set_kind(static_cast<std::uint32_t>(m.kind));
    const auto i = node.peers.find(m.id);
    if (i == node.peers.end()) continue;
    member->set_match(i->second.match.value());
    member->set_active(i->second.active);
  }
  return out;
}

void answer_round(
    gateway_self self,
    const std::vector<status_wanted>& round,
    const node_view& node,
    const applier_view& applier,
    const snapshot_view& snapshot) {
  auto& s = self->state;
  wire::StatusReply reply = status_of(s, node, applier, snapshot);
  // The holders may be large, so each connection gets them once.
  std::set<net::connection_id> served;
  for (const status_wanted& wanted : round) {
    reply.clear_holders();
    reply.clear_summaries();
    reply.clear_session_list();
    reply.clear_resource_counts();
    reply.set_is_for_page(wanted.is_for_page);
    set_faulty_resources(s, wanted.scope, node, applier, reply);
    if (wanted.scope.with_holders && (wanted.done || served.insert(wanted.connection).second))
      add_holders(s, wanted.scope, applier, reply);
    if (wanted.done) {
      member_status found = read_status(reply);
      found.local = local_figures_of(s, node, applier);
      wanted.done(std::move(found));
    } else if (const auto i = s.clients.find(wanted.connection); i != s.clients.end()) {
      --i->second.status_requests;
      *respond(self, wanted.connection).mutable_status() = reply;
    }
  }
}

// An actor fails to answer only if the replica stops, which closes the client's connection.
template <class Actor, class Then>
void ask_for_view(gateway_self self, const Actor& actor, view_request what, Then then) {
  self->request(actor, caf::infinite, what).then(std::move(then), [](const caf::error&) {});
}

void start_round(gateway_self self) {
  auto& s = self->state;
  const std::vector<status_wanted> round = s.statuses.begin_next();
  if (round.empty()) return;
  view_request details;
  for (const status_wanted& wanted : round) {
    details.with_holders |= wanted.scope.with_holders;
    details.with_queues |= wanted.done != nullptr;
  }
  if (details.with_holders && s.leads()) details.sessions_max = resource_holder::reported_max;
  const auto ask_keeper = [=](const node_view& node, const applier_view& applier) {
    ask_for_view(self, self->state.actors.snapshots, {}, [=](const snapshot_view& snapshot) {
      answer_round(self, round, node, applier, snapshot);
      end_message(self);
      start_round(self);
    });
  };
  ask_for_view(self, s.actors.node, {}, [=](const node_view& node) {
    ask_for_view(self, self->state.actors.applier, details, [=](const applier_view& applier) {
      ask_keeper(node, applier);
    });
  });
}

}  // namespace

void request_status(gateway_self self, status_wanted wanted) {
  self->state.statuses.add(std::move(wanted));
  if (!self->state.statuses.is_in_round()) start_round(self);
}

absl::Status request_status(
    gateway_self self, client_connection& client, const wire::StatusRequest& r) {
  const bool fits = client.status_requests < statuses_max;
  if (auto ok = check_limit(fits, "questions for the status"); !ok.ok()) return ok;
  ++client.status_requests;
  status_wanted wanted{{r.with_holders(), client.principal}, client.id};
  wanted.is_for_page = r.is_for_page() && may_name_callers(self->state, client);
  if (wanted.is_for_page)
    wanted.scope.reader = r.is_restricted() ? std::optional{r.reader()} : std::nullopt;
  request_status(self, std::move(wanted));
  return absl::OkStatus();
}

}  // namespace atomix::actors
