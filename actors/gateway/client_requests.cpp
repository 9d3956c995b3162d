// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/client_requests.hpp"

#include "actors/base/cluster_names.hpp"
#include "actors/base/oldest_peer.hpp"
#include "actors/base/parse.hpp"
#include "actors/base/session_label.hpp"
#include "actors/gateway/admin_requests.hpp"
#include "actors/gateway/client_limits.hpp"
#include "actors/gateway/client_queries.hpp"
#include "actors/gateway/command_flow.hpp"
#include "actors/gateway/session_requests.hpp"
#include "actors/gateway/status_requests.hpp"
#include "actors/rules/refused_command.hpp"

#include "net/batch_reader.hpp"
#include "resources/session.pb.h"

#include "instrumentation/probe.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <string>
#include <utility>

namespace atomix::actors {
namespace {

void write_leadership(const leadership& from, wire::Leadership& out) {
  out.set_term(from.term.value());
  out.set_leader(from.leader.value());
}

// Makes a label one line. It is shown to other people, also in lists that scripts split at tabs and
// line ends.
std::string one_line_label(const std::string& sent) {
  std::string label = sent.substr(0, label_bytes_max);
  std::ranges::replace_if(label, absl::ascii_iscntrl, ' ');
  return label;
}

absl::Status accept_hello(gateway_self self, client_connection& client, const net::frame& f) {
  const auto& s = self->state;
  const auto hello = parse<wire::ClientHello>(f);
  if (!hello) return absl::InvalidArgumentError("malformed hello");
  const cluster_names own{s.setup.cluster, s.setup.cluster_alias};
  if (auto ok = check_wanted_cluster(own, hello->cluster()); !ok.ok()) return ok;
  client.cluster_uuid = hello->cluster_uuid();
  if (auto ok = check_cluster_of(s, client); !ok.ok()) return ok;
  client.has_hello = true;
  client.face = std::make_shared<const client_face>(
      client_face{one_line_label(hello->label()), client.principal, client.remote});
  client.takes_parts = hello->takes_parts();
  client.may_use_sessions = check_client_flags(*hello);
  client.calls_for_others = hello->calls_for_others();
  send_hello(self, client.id);
  return absl::OkStatus();
}

absl::Status open_session(
    gateway_self self, const client_connection& client, wire::OpenSession& r) {
  auto& s = self->state;
  if (!client.may_use_sessions.ok()) return client.may_use_sessions;
  if (auto ok = check_size(r.token().size(), token_bytes_max); !ok.ok()) return ok;
  if (auto ok = check_size(r.entry().size(), small_entry_bytes_max); !ok.ok()) return ok;
  const bool needs_rule = !client.calls_for_others || !may_name_callers(s, client);
  if (auto ok = s.access.authorize_opening(client.principal, r, needs_rule); !ok.ok()) return ok;
  if (auto ok = s.openings.add(r.token(), client.id); !ok.ok()) return ok;
  propose(self, std::move(*r.mutable_entry()));
  return absl::OkStatus();
}

absl::Status attach(gateway_self self, const client_connection& client, const wire::Attach& r) {
  auto& s = self->state;
  const session_id session{r.session()};
  if (!client.may_use_sessions.ok()) return client.may_use_sessions;
  // Pacing starts only now, because a client ignores what arrives on a spare connection.
  if (client.takes_parts) s.responses.begin_pacing(client.id);
  // Only its owner learns that a session exists.
  if (!s.access.guard().owns({client.principal, session})) {
    auto* gone = respond(self, client.id).mutable_session_gone();
    gone->set_session(r.session());
    gone->set_by_administrator(s.faces.is_closed_for(session, client.principal));
    return absl::OkStatus();
  }
  const absl::StatusOr<bool> is_attached = s.sessions.attach(client.id, r);
  if (!is_attached.value_or(false)) return is_attached.status();
  self->send(s.actors.applier, resume_session{session, r.events_seen()});
  propose_waiting(self, session, *s.sessions.find(session));
  respond(self, client.id).mutable_attached()->set_session(r.session());
  return absl::OkStatus();
}

void ask_to_resend(gateway_self self, session_id session) {
  const attachment* const a = self->state.sessions.find(session);
  if (a == nullptr || a->connection().is_none()) return;
  auto* gap = respond(self, a->connection()).mutable_out_of_order();
  gap->set_session(session.value());
  gap->set_expected(a->expected());
}

// Returns false if the command needs a feature that is being turned on. Its client then sends it
// again.
bool pass_gate(gateway_self self, session_id session, std::string& entry) {
  auto& s = self->state;
  auto e = parse<log::Entry>(entry);
  if (!e || !e->has_command()) return true;
  log::Command& c = *e->mutable_command();
  auto [wanted, refusal] = s.features.check(
      s.setup.registry, c.type(), resources::operation_kind::command, c.operation());
  if (!refusal.empty()) {
    sometimes(probe::type_held_back);
    refuse_command(c, refusal);
    entry = e->SerializeAsString();
  }
  if (wanted.empty()) return true;
  await_features(self, std::move(wanted), [self, session] { ask_to_resend(self, session); });
  return false;
}

absl::Status command(
    gateway_self self, const client_connection& client, const net::command_request& r) {
  auto& s = self->state;
  const session_id session{r.session};
  attachment* const a = s.sessions.find(session, client.id);
  if (a == nullptr) return absl::OkStatus();  // the client is told to attach again
  const attachment::order order = a->classify(r.sequence);
  if (order == attachment::order::repeated) sometimes(probe::request_repeated);
  if (order == attachment::order::after_new_gap) {
    sometimes(probe::request_missing);
    ask_to_resend(self, session);
  }
  if (order != attachment::order::next) return absl::OkStatus();
  std::string entry{r.entry};
  const std::size_t size = entry.size();
  if (auto ok = a->check_command(size, s.setup.connection); !ok.ok()) return ok;
  const request_origin from{
      client.principal, session, client.calls_for_others && may_name_callers(s, client)};
  if (auto ok = s.access.authorize_command(from, entry); !ok.ok()) return ok;
  if (!s.features.is_open() && !pass_gate(self, session, entry)) {
    a->drop_command();
    return absl::OkStatus();
  }
  const bool follows_others = a->next_waiting() != nullptr;
  a->add_command(shared_bytes{std::move(entry)});
  if (!follows_others) propose_waiting(self, session, *a);
  return absl::OkStatus();
}

// Keep-alives and requests to close a session have no sequence number. They share one limit.
absl::Status admit_maintenance(
    client_access& access, attachment& a, session_id session, const std::string& entry) {
  if (auto ok = check_size(entry.size(), small_entry_bytes_max); !ok.ok()) return ok;
  if (auto ok = a.check_keep_alive(); !ok.ok()) return ok;
  if (auto ok = access.authorize_maintenance(session, entry); !ok.ok()) return ok;
  a.add_keep_alive();
  return absl::OkStatus();
}

// Returns false if the keep-alive must be proposed at once.
bool add_to_batch(gateway_self self, attachment& a, const log::KeepAlive& k) {
  auto& s = self->state;
  if (!s.roster.features.contains(feature_keep_alives) || !a.may_delay_keep_alive(k.events_seen()))
    return false;
  if (const auto due = s.keep_alives.add(k, a.timeout_ms(), self->clock().now()))
    self->scheduled_send(gateway_actor{self}, *due, keep_alives_due{});
  return true;
}

absl::Status keep_alive(gateway_self self, const client_connection& client, wire::KeepAlive& r) {
  const session_id session{r.session()};
  attachment* const a = self->state.sessions.find(session, client.id);
  if (a == nullptr) return absl::OkStatus();
  if (auto ok = admit_maintenance(self->state.access, *a, session, r.entry()); !ok.ok()) return ok;
  const auto entry = parse<log::Entry>(r.entry());
  const bool is_own = entry && entry->keep_alive().session() == r.session();
  if (!is_own || !add_to_batch(self, *a, entry->keep_alive()))
    propose(self, std::move(*r.mutable_entry()));
  if (is_own && a->acknowledge(entry->keep_alive().replies_seen()))
    propose_waiting(self, session, *a);
  return absl::OkStatus();
}

absl::Status close_session(
    gateway_self self, const client_connection& client, wire::CloseSession& r) {
  const session_id session{r.session()};
  attachment* const a = self->state.sessions.find(session, client.id);
  if (a == nullptr) return absl::OkStatus();
  if (auto ok = admit_maintenance(self->state.access, *a, session, r.entry()); !ok.ok()) return ok;
  self->state.keep_alives.remove(r.session());
  a->add_closing(shared_bytes{std::move(*r.mutable_entry())});
  propose_waiting(self, session, *a);
  return absl::OkStatus();
}

absl::Status ping(gateway_self self, const client_connection& client, const wire::Ping& r) {
  auto* pong = respond_ahead(self, client.id).mutable_pong();
  pong->set_id(r.id());
  write_leadership(self->state.announced, *pong->mutable_leadership());
  return absl::OkStatus();
}

bool needs_leader(const gateway_state& s, net::request_reader& request) {
  // Only the leader is sure to know the current access rules.
  if (const auto* const q = request.query())
    return !q->at_member && (q->consistency == wire::ATOMIC || s.access.is_enforced());
  if (request.command() != nullptr) return false;
  return request.other().has_open_session() || request.other().has_attach();
}

absl::Status handle_request(
    gateway_self self, client_connection& client, net::request_reader& request) {
  if (!self->state.leads() && needs_leader(self->state, request)) {
    redirect(self, client.id);
    return absl::OkStatus();
  }
  if (const auto* const c = request.command()) return command(self, client, *c);
  if (const auto* const q = request.query()) return handle_query(self, client, *q);
  wire::Request& r = request.other();
  switch (r.body_case()) {
    case wire::Request::kOpenSession:
      return open_session(self, client, *r.mutable_open_session());
    case wire::Request::kAttach:
      return attach(self, client, r.attach());
    case wire::Request::kKeepAlive:
      return keep_alive(self, client, *r.mutable_keep_alive());
    case wire::Request::kCloseSession:
      return close_session(self, client, *r.mutable_close_session());
    case wire::Request::kStatus:
      return request_status(self, client, r.status());
    case wire::Request::kPing:
      return ping(self, client, r.ping());
    case wire::Request::kTransferLeadership:
    case wire::Request::kRemoveMember:
    case wire::Request::kSnapshot:
    case wire::Request::kFinishUpgrade:
    case wire::Request::kSetQuota:
    case wire::Request::kSetKind:
    case wire::Request::kSetBalance:
    case wire::Request::kListSessions:
      return administer(self, client, r);
    case wire::Request::kInitCluster:
      return answer_init(self, client, r.init_cluster());
    case wire::Request::kEndSession:
      if (!r.end_session().is_own()) return administer(self, client, r);
      release_closed_session(self, client, session_id{r.end_session().session()});
      return absl::OkStatus();
    case wire::Request::kCommand:  // see above
    case wire::Request::kQuery:
    case wire::Request::BODY_NOT_SET:
      break;
  }
  return absl::UnimplementedError("a request of a newer version");
}

// `count` is the number of requests that have come in the same read.
absl::Status handle_frame(
    gateway_self self, client_connection& client, const net::frame& f, std::size_t& count) {
  if (f.type == net::frame_type::client_hello) return accept_hello(self, client, f);
  const bool is_expected = f.type == net::frame_type::requests && client.has_hello;
  net::request_reader requests{f.payload.view()};
  while (is_expected && requests.next()) {
    if (auto ok = check_limit(++count <= requests_max, "requests"); !ok.ok()) return ok;
    if (auto ok = handle_request(self, client, requests); !ok.ok()) return ok;
  }
  if (is_expected && !requests.is_malformed()) return absl::OkStatus();
  return absl::InvalidArgumentError("malformed requests");
}

absl::Status handle_part(
    gateway_self self, client_connection& client, const net::frame& part, std::size_t& count) {
  std::vector<net::frame> whole;
  absl::Status ok = self->state.responses.receive(client.id, part, self->state.now_ms, whole);
  for (const net::frame& f : whole)
    if (ok.ok()) ok = handle_frame(self, client, f, count);
  return ok;
}

}  // namespace

absl::Status handle_frames(
    gateway_self self, client_connection& client, const std::vector<net::frame>& frames) {
  std::size_t count = 0;
  for (const net::frame& f : frames) {
    const auto handle = net::paced_connection::is_for_it(f) ? handle_part : handle_frame;
    if (auto ok = handle(self, client, f, count); !ok.ok()) return ok;
  }
  return absl::OkStatus();
}

absl::Status check_cluster_of(const gateway_state& s, const client_connection& client) {
  const std::string& own = s.roster.cluster;
  if (client.cluster_uuid.empty() || own.empty() || client.cluster_uuid == own)
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      s.setup.name + " belongs to another cluster now, which does not know this session");
}

void send_hello(gateway_self self, net::connection_id to) {
  const auto& s = self->state;
  wire::ServerHello hello;
  hello.set_cluster(s.setup.cluster);
  hello.set_cluster_alias(s.setup.cluster_alias);
  hello.set_cluster_uuid(s.roster.cluster);
  // Clients of 0.13.0 use these parts of the protocol only if the flags are set.
  hello.set_serves_reads(true);
  hello.set_takes_parts(true);
  hello.set_relays(true);
  hello.set_awaits_init(s.roster.awaits_init);
  hello.set_id(s.roster.mine.id.value());
  write_leadership(s.announced, *hello.mutable_leadership());
  for (const known_member& m : s.roster.members) {
    if (m.id.is_none()) continue;  // clients keep what other servers have told them
    auto* member = hello.add_members();
    member->set_id(m.id.value());
    member->set_name(m.name);
    member->set_address(m.address);
    member->set_kind(static_cast<std::uint32_t>(m.kind));
    member->set_learns(!m.votes);
    member->set_is_away(s.absent.contains(m.id));
  }
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::server_hello, hello);
  s.world.network->send(to, std::move(bytes));
}

void redirect(gateway_self self, net::connection_id to) {
  sometimes(probe::client_redirected);
  write_leadership(
      self->state.announced, *respond(self, to).mutable_redirect()->mutable_leadership());
}

}  // namespace atomix::actors
