// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway.hpp"

#include "actors/base/alarm.hpp"
#include "actors/gateway/admin_requests.hpp"
#include "actors/gateway/client_queries.hpp"
#include "actors/gateway/client_refusal.hpp"
#include "actors/gateway/client_replies.hpp"
#include "actors/gateway/client_requests.hpp"
#include "actors/gateway/command_flow.hpp"
#include "actors/gateway/relayed_clients.hpp"
#include "actors/gateway/session_requests.hpp"
#include "actors/gateway/status_requests.hpp"

#include "instrumentation/probe.hpp"

#include <utility>

namespace atomix::actors {
namespace {

void on_opened(gateway_self self, const connection_opened& c) {
  auto& s = self->state;
  client_connection& client = s.clients[c.connection] = {c.connection, c.remote, c.principal};
  s.responses.connect(*s.world.network, c.connection, s.setup.frame_bytes_max);
  if (!c.relayed) return;
  if (const absl::Status why = accept_relayed(s, client, *c.relayed); !why.ok())
    refuse_client(self, c.connection, why);
}

void on_inbound(gateway_self self, const inbound& in) {
  const auto client = self->state.clients.find(in.connection);
  if (client == self->state.clients.end()) return;
  self->state.world.traffic->from_clients += in.bytes();
  if (const absl::Status why = handle_frames(self, client->second, in.frames); !why.ok())
    refuse_client(self, in.connection, why);
  while (const auto first = self->state.responses.first_of_too_many()) {
    refuse_client(
        self,
        *first,
        absl::ResourceExhaustedError(
            "requests that have arrived in part fill the memory, and this one began first"));
  }
}

void on_granted(gateway_self self, const read_granted& granted) {
  for (const raft::read_grant& grant : granted.grants) {
    auto queries = self->state.reads.finish_read(grant.id, grant.index, self->clock().now());
    if (!queries) continue;
    for (query_order& each : *queries)
      each.current_from = granted.current_from;
    self->send(self->state.actors.applier, query_orders{grant.index, std::move(*queries)});
  }
}

// Requests from before a leader change may never be answered, so all clients start over.
void on_leadership(gateway_self self, leadership now) {
  auto& s = self->state;
  if (!s.proposal.commands.empty()) sometimes(probe::commands_given_up);
  if (s.reads.awaits_index()) sometimes(probe::reads_given_up);
  s.elected = s.announced = now;
  // A new leader knows all rules and sessions once it has applied an entry of its own term.
  if (s.leads() && s.access.is_enforced() && s.access.guard().term != now.term)
    s.announced.leader = {};
  s.openings = {};
  s.sessions = {};
  s.keep_alives = {};
  s.proposal = {};
  s.reads.clear();
  s.held_answers = {};
  forget_faces(self);
  for (const auto& [id, client] : s.clients)
    if (client.has_hello) redirect(self, id);
  s.features.release();
}

void detach_foreign_sessions(gateway_self self) {
  auto& s = self->state;
  for (const auto& [session, connection] : s.sessions.connected()) {
    if (s.access.guard().owns({s.clients.at(connection).principal, session})) continue;
    s.sessions.remove(session);
    respond(self, connection).mutable_session_gone()->set_session(session.value());
  }
}

void on_access(gateway_self self, access_guard& now) {
  auto& s = self->state;
  const bool are_new = s.access.update(std::move(now));
  if (are_new) detach_foreign_sessions(self);
  if (are_new && !s.setup.tls) {
    s.world.log(
        severity::warning,
        "the cluster has access rules and this member has no TLS, so it admits no client. Start it "
        "with --tls-cert, --tls-key and --tls-ca, or restore the backup with --drop-rules.");
  }
  if (s.announced.leader != s.elected.leader) on_leadership(self, s.elected);
}

// Renews the lease even without queries, because the first one may come right after the leader has
// died.
void keep_lease(gateway_self self) {
  auto& s = self->state;
  const bool is_of_use = !s.elected.leader.is_none() && s.roster.kind != member_kind::reserve;
  if (is_of_use && s.reads.renew_lease(s.now_ms)) s.this_turn.gather();
  self->delayed_send(gateway_actor{self}, std::chrono::seconds{1}, lease_due{});
}

void on_actors(gateway_self self, replica_refs& actors) {
  auto& s = self->state;
  s.actors = std::move(actors);
  s.actors.direct->admit = s.direct =
      std::make_shared<direct_reads::admission>(std::bind_front(admit_direct_read, self));
  if (s.setup.tls) keep_lease(self);
}

void greet_all(gateway_self self) {
  for (const auto& [id, client] : self->state.clients)
    if (client.has_hello) send_hello(self, id);
}

void on_absent(gateway_self self, absent_members& now) {
  self->state.absent = std::move(now.all);
  self->state.space.note_absent(self->state.absent);
  greet_all(self);
}

void refuse_strangers(gateway_self self) {
  std::vector<std::pair<net::connection_id, absl::Status>> strangers;
  for (const auto& [id, client] : self->state.clients) {
    absl::Status ok = check_cluster_of(self->state, client);
    if (!check_relay(self->state, client).ok())
      ok.Update(absl::UnavailableError("its relay is no longer a member"));
    if (!ok.ok()) strangers.emplace_back(id, std::move(ok));
  }
  for (const auto& [id, why] : strangers)
    refuse_client(self, id, why);
}

// Clients learn of new members: they may outlive all servers that they were started with.
void on_roster(gateway_self self, roster& now) {
  auto& s = self->state;
  const bool has_changed = now.members != s.roster.members || now.cluster != s.roster.cluster;
  s.roster = std::move(now);
  if (has_changed) refuse_strangers(self);
  if (has_changed) greet_all(self);
  for (auto& [id, client] : s.clients)
    if (has_changed) client.is_member.reset();
  std::set<node_id> voters;
  for (const known_member& m : s.roster.members)
    if (m.votes) voters.insert(m.id);
  s.space.use_voters(std::move(voters));
  s.features.update(s.roster.pending);
  s.features.release();
}

void on_keep_alives_due(gateway_self self) {
  if (auto entry = self->state.keep_alives.take_due(self->clock().now()))
    propose(self, std::move(*entry));
}

void on_snapshot_part(gateway_self self, client_frame& part) {
  const auto& s = self->state;
  if (!s.clients.contains(part.client)) return;
  s.world.traffic->to_clients += part.bytes.size();
  s.world.network->send(part.client, std::move(part.bytes));
}

}  // namespace

gateway_actor::behavior_type gateway(
    gateway_self self,
    const world& world,
    const replica_setup& setup,
    const close_connection& close) {
  self->state.close = close;
  self->state.world = world;
  self->state.setup = setup;
  const auto in_turn = [=](auto handle) {
    self->state.now_ms = now_ms(self);
    handle();
    end_message(self);
  };
  return {
      [=](const inbound& in) { in_turn([&] { on_inbound(self, in); }); },
      [=](applied_output& out) { in_turn([&] { on_applied(self, out); }); },
      [=](query_answers& in) { in_turn([&] { on_answers(self, in); }); },
      [=](const read_granted& granted) { on_granted(self, granted); },
      [=](replica_refs& actors) { on_actors(self, actors); },
      [=](const connection_opened& c) { on_opened(self, c); },
      [=](const connection_closed& c) { in_turn([&] { on_client_closed(self, c); }); },
      [=](const leadership& now) { in_turn([&] { on_leadership(self, now); }); },
      [=](const handed_over& h) { in_turn([&] { answer_transfer(self, h); }); },
      [=](const member_removed& r) { in_turn([&] { answer_removal(self, r); }); },
      [=](const kind_changed& k) { in_turn([&] { answer_kind_change(self, k); }); },
      [=](absent_members& now) { on_absent(self, now); },
      [=](const lease_due&) { in_turn([&] { keep_lease(self); }); },
      [=](client_frame& part) { on_snapshot_part(self, part); },
      [=](const keep_alives_due&) { in_turn([&] { on_keep_alives_due(self); }); },
      [=](access_guard& now) { in_turn([&] { on_access(self, now); }); },
      [=](status_wanted& wanted) { request_status(self, std::move(wanted)); },
      [=](roster& now) { in_turn([&] { on_roster(self, now); }); },
      [=](const member_room& report) { in_turn([&] { on_room(self, report); }); },
      [=](const turn_ends&) { self->state.this_turn.ended([=] { flush(self); }); },
  };
}

}  // namespace atomix::actors
