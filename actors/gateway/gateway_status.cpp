// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_status.hpp"

#include "actors/base/status_reply.hpp"
#include "actors/base/version.hpp"
#include "actors/gateway/gateway_limits.hpp"

#include <set>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

void set_latencies(wire::Latencies& out, const latency_histogram& from) {
  out.mutable_counts()->Add(from.counts.begin(), from.counts.end());
  out.set_sum_us(from.sum_us);
}

void add_holders(
    const gateway_state& s,
    const status_scope& scope,
    const applier_view& applier,
    wire::StatusReply& out) {
  if (scope.reader && !s.knows_rules()) return;
  for (const resource_holder& h : applier.holders) {
    if (scope.reader && !s.access.rules.may_read(*scope.reader, h.name)) continue;
    wire::Holder& row = *out.add_holders();
    row.set_type(h.type);
    row.set_name(h.name);
    row.set_holder(h.holder);
    row.set_token(h.token);
    row.set_count(h.count);
    row.mutable_members()->Add(h.members.begin(), h.members.end());
  }
}

local_figures local_figures_of(
    const gateway_state& s, const node_view& node, const applier_view& applier) {
  local_figures found{s.clients.size(), s.denied, queues_of(s)};
  for (const auto& more : {node.queues, applier.queues, s.world.network->queues()})
    found.queues.insert(found.queues.end(), more.begin(), more.end());
  return found;
}

void fill(
    gateway_self self,
    wire::StatusReply& out,
    const node_view& node,
    const applier_view& applier,
    const snapshot_view& snapshot) {
  const auto& s = self->state;
  const raft::status& raft = node.status;
  out.set_cluster(s.setup.cluster);
  out.set_id(s.self_id.value());
  out.set_name(s.setup.name);
  out.set_role(std::string(raft::to_string(raft.role)));
  out.set_term(raft.state.term.value());
  out.set_leader(raft.leader.value());
  out.set_commit(raft.commit.value());
  out.set_last(raft.last.index.value());
  out.set_log_time_ms(raft.now.value());
  out.set_version(version);
  out.set_applied(applier.applied.value());
  out.set_sessions(applier.sessions);
  out.set_resources(applier.resources);
  out.set_log_bytes(snapshot.log_bytes);
  out.set_snapshot(snapshot.newest.index.value());
  out.set_snapshot_bytes(snapshot.bytes);
  out.set_snapshot_in_progress(snapshot.is_busy);
  out.set_leader_for_ms(node.activity.leader_for_ms);
  out.set_leader_changes(node.activity.leader_changes);
  set_latencies(*out.mutable_writes(), node.activity.writes);
  set_latencies(*out.mutable_syncs(), node.activity.syncs);
  out.set_cluster_uuid(s.known.cluster);
  // A log of format 1 has no UUID, and no entry that names its members.
  const bool changes = !s.known.cluster.empty() && s.known.settled.is_none();
  out.set_members_change(changes && raft.role == raft::role_name::leader);
  out.set_trouble(s.known.trouble);
  out.set_recent_sync_ms(node.activity.recent_sync_ms);
  out.set_directory_is_gone(node.directory_is_gone);
  for (const known_member& m : s.known.members) {
    auto* member = out.add_members();
    member->set_id(m.id.value());
    member->set_name(m.name);
    member->set_address(m.address);
    member->set_learns(!m.votes);
    const auto i = node.peers.find(m.id);
    if (i == node.peers.end()) continue;
    member->set_match(i->second.match.value());
    member->set_active(i->second.active);
  }
}

void tell_all(
    gateway_self self,
    const std::vector<status_wanted>& askers,
    const node_view& node,
    const applier_view& applier,
    const snapshot_view& snapshot) {
  wire::StatusReply reply;
  fill(self, reply, node, applier, snapshot);
  auto& s = self->state;
  std::set<net::connection_id> served;  // with holders, which may be large
  for (const status_wanted& asker : askers) {
    reply.clear_holders();
    if (asker.scope.with_holders && (asker.done || served.insert(asker.connection).second))
      add_holders(s, asker.scope, applier, reply);
    if (asker.done) {
      member_status found = read_status(reply);
      found.local = local_figures_of(s, node, applier);
      asker.done(std::move(found));
    } else if (const auto i = s.clients.find(asker.connection); i != s.clients.end()) {
      --i->second.statuses;
      *respond(self, asker.connection).mutable_status() = reply;
    }
  }
}

void look(gateway_self self);

// A replica that stops leaves its clients too: no answer, but the end of the connection.
void ignore(const caf::error& /*why*/) {}

// Asks the rest of its colleagues.
void look_further(
    gateway_self self, const std::vector<status_wanted>& askers, const node_view& node) {
  const auto answer = [=](const applier_view& applier, const snapshot_view& snapshot) {
    tell_all(self, askers, node, applier, snapshot);
    end_message(self);
    look(self);
  };
  const auto ask_keeper = [=](const applier_view& applier) {
    self->request(self->state.actors.snapshots, caf::infinite, view_request{})
        .then([=](const snapshot_view& snapshot) { answer(applier, snapshot); }, ignore);
  };
  view_request wanted;
  for (const status_wanted& asker : askers) {
    wanted.with_holders |= asker.scope.with_holders;
    wanted.with_queues |= asker.done != nullptr;
  }
  self->request(self->state.actors.applier, caf::infinite, wanted).then(ask_keeper, ignore);
}

// Asks once for all who are waiting. Those who come meanwhile wait for the next time: what they
// know already may be newer than this answer.
void look(gateway_self self) {
  auto& s = self->state;
  s.looks_for_status = !s.status_askers.empty();
  if (!s.looks_for_status) return;
  self->request(s.actors.node, caf::infinite, view_request{})
      .then(
          [self, askers = std::exchange(s.status_askers, {})](const node_view& node) {
            look_further(self, askers, node);
          },
          ignore);
}

}  // namespace

void answer_status(gateway_self self, status_wanted wanted) {
  self->state.status_askers.push_back(std::move(wanted));
  if (!self->state.looks_for_status) look(self);
}

}  // namespace atomix::actors
