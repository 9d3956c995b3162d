// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_requests.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/gateway/gateway_access.hpp"
#include "actors/gateway/gateway_keep_alives.hpp"
#include "actors/gateway/gateway_limits.hpp"
#include "actors/gateway/gateway_members.hpp"
#include "actors/gateway/gateway_status.hpp"

#include "net/request_reader.hpp"
#include "resources/session.pb.h"

#include "raft/base/probe.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace atomix::actors {
namespace {

void greet(gateway_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::ClientHello hello;
  const auto bytes = f.payload.view();
  if (!hello.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return refuse_client(self, connection, absl::InvalidArgumentError("malformed hello"));
  if (!hello.cluster().empty() && hello.cluster() != s.setup.cluster) {
    return refuse_client(
        self,
        connection,
        absl::FailedPreconditionError(absl::StrCat(
            "this is cluster '",
            s.setup.cluster,
            "', not '",
            escaped(hello.cluster()),
            "': check the client's servers and cluster name")));
  }
  const std::string& cluster = s.known.cluster;
  if (!hello.cluster_uuid().empty() && !cluster.empty() && hello.cluster_uuid() != cluster) {
    return refuse_client(
        self,
        connection,
        absl::FailedPreconditionError(absl::StrCat(
            s.setup.name, " belongs to another cluster now, which does not know this session")));
  }
  s.clients[connection].greeted = true;
  introduce(self, connection);
}

void open_session(gateway_self self, net::connection_id connection, wire::OpenSession& r) {
  auto& s = self->state;
  if (!s.leads()) return redirect(self, connection);
  if (!within_size(self, connection, r.token().size(), token_bytes_max)) return;
  if (!within_size(self, connection, r.entry().size(), small_entry_bytes_max)) return;
  if (!may_open(self, connection, r)) return;
  auto& openings = s.clients[connection].openings;
  if (!within(self, connection, openings < openings_max, "sessions being opened")) return;
  auto& asked_by = s.opening[r.token()];
  if (asked_by != connection) {
    if (const auto other = s.clients.find(asked_by); other != s.clients.end())
      --other->second.openings;
    asked_by = connection;
    ++openings;
  }
  s.commands.emplace_back(std::move(*r.mutable_entry()));
  s.this_turn.gather();
}

void attach(gateway_self self, net::connection_id connection, const wire::Attach& r) {
  auto& s = self->state;
  if (!s.leads()) return redirect(self, connection);
  const session_id session{r.session()};
  if (!may_attach(self, connection, session)) return;
  auto& mine = s.clients[connection].sessions;
  if (!within(self, connection, mine.size() < sessions_max, "sessions")) return;
  attachment& a = s.sessions[session];
  // The newest attempt counts: its client gave up the connection of an older one.
  if (a.attempt != 0 && r.attempt() <= a.attempt) return;
  if (a.connection != connection) {
    if (!a.connection.is_none()) {
      sometimes(probe::session_changes_connection);
      s.clients[a.connection].sessions.erase(session);
    }
    mine.insert(session);
  }
  // Whatever was proposed by this leader will be answered. Only answers that were lost on the way
  // must be asked for again.
  if (r.next_sequence() < a.oldest || r.next_sequence() > a.expected) {
    a = attachment{};
    a.expected = a.oldest = r.next_sequence();
  } else if (!a.sizes.empty()) {
    sometimes(probe::commands_still_on_their_way);
    settle(a, r.next_sequence() - 1);
  }
  a.connection = connection;
  a.attempt = r.attempt();
  a.wanted = r.next_sequence();
  a.resumed = a.gap_reported = false;
  a.keep_alives = 0;
  a.has_kept = false;
  self->send(s.actors.applier, resume_session{session, r.events_seen()});
  respond(self, connection).mutable_attached()->set_session(r.session());
}

attachment* attachment_at(gateway_self self, net::connection_id connection, std::uint64_t session) {
  const auto i = self->state.sessions.find(session_id{session});
  const bool here = i != self->state.sessions.end() && i->second.connection == connection;
  return here ? &i->second : nullptr;
}

// Members with older programs may be there, and would differ from the others for good. The command
// keeps its place in the session and fails on all of them alike.
void hold_back_new_type(std::string& entry) {
  static const std::set<std::string> first{"value", "counter", "map", "lock", "election"};
  log::Entry e;
  if (!e.ParseFromString(entry) || !e.has_command()) return;
  const std::string type = e.command().type();
  const bool is_ours =
      resources::builtin_machines().knows(type) || type == resources::access::system_name;
  if (first.contains(type) || !is_ours) return;
  sometimes(probe::type_held_back);
  e.mutable_command()->set_type(held_back(type));
  entry = e.SerializeAsString();
}

void command(gateway_self self, net::connection_id connection, wire::Command& r) {
  auto& s = self->state;
  auto* a = attachment_at(self, connection, r.session());
  if (a == nullptr) return;  // it was told to attach again, or will be
  // A repeated frame: its first copy is on its way.
  if (r.sequence() < a->expected) return sometimes(probe::request_repeated);
  if (r.sequence() > a->expected) {
    if (std::exchange(a->gap_reported, true)) return;
    sometimes(probe::request_missing);
    auto* gap = respond(self, connection).mutable_out_of_order();
    gap->set_session(r.session());
    gap->set_expected(a->expected);
    return;
  }
  const auto size = r.entry().size();
  if (!within_size(self, connection, size, entry_bytes_max)) return;
  const connection_limits& limits = s.setup.connection;
  const bool fits = a->sizes.size() < limits.calls_max && a->bytes + size <= limits.bytes_max;
  if (!within(self, connection, fits, "commands without an answer")) return;
  if (!may_propose(self, connection, r)) return;
  if (s.first_received == decltype(s.first_received){}) s.first_received = self->clock().now();
  if (s.known.mine.cluster.empty()) hold_back_new_type(*r.mutable_entry());
  ++a->expected;
  a->sizes.push_back(size);
  a->bytes += size;
  a->gap_reported = false;
  s.commands.emplace_back(std::move(*r.mutable_entry()));
  s.this_turn.gather();
}

void propose(gateway_self self, std::string* entry) {
  self->state.commands.emplace_back(std::move(*entry));
  self->state.this_turn.gather();
}

// Keep-alives and closings have no place in the sequence, only a session. Null: it is refused.
attachment* admit(
    gateway_self self,
    net::connection_id connection,
    std::uint64_t session,
    const std::string& entry) {
  auto* a = attachment_at(self, connection, session);
  if (a == nullptr || !within_size(self, connection, entry.size(), small_entry_bytes_max))
    return nullptr;
  if (!within(self, connection, a->keep_alives < keep_alives_max, "keep-alives")) return nullptr;
  if (!may_maintain(self, connection, session_id{session}, entry)) return nullptr;
  ++a->keep_alives;
  return a;
}

void keep_alive(gateway_self self, net::connection_id connection, wire::KeepAlive& r) {
  attachment* const a = admit(self, connection, r.session(), r.entry());
  if (a == nullptr || gather(self, session_id{r.session()}, *a, r.entry())) return;
  propose(self, r.mutable_entry());
}

void close_session(gateway_self self, net::connection_id connection, wire::CloseSession& r) {
  if (admit(self, connection, r.session(), r.entry()) == nullptr) return;
  self->state.alive.erase(session_id{r.session()});
  propose(self, r.mutable_entry());
}

// False if it is refused, or asked again while it is on its way: clients do that when an answer
// takes long, and each copy would wait beside the others.
bool count_query(gateway_self self, net::connection_id connection, const wire::Query& r) {
  const connection_limits& limits = self->state.setup.connection;
  auto& client = self->state.clients[connection];
  const auto size = r.query().size();
  if (!within_size(self, connection, size, entry_bytes_max)) return false;
  const bool fits =
      client.queries.size() < limits.calls_max && client.query_bytes + size <= limits.bytes_max;
  if (!within(self, connection, fits, "queries without an answer")) return false;
  const bool fresh = client.queries.emplace(r.id(), size).second;
  if (!fresh) sometimes(probe::request_repeated);
  if (fresh) client.query_bytes += size;
  return fresh;
}

void query(gateway_self self, net::connection_id connection, const wire::Query& r) {
  auto& s = self->state;
  // Only the leader is sure of the access rules.
  if ((r.consistency() == wire::ATOMIC || s.is_guarded()) && !s.leads())
    return redirect(self, connection);
  log::Query what;
  if (!what.ParseFromString(r.query()))
    return fail_query(self, connection, r.id(), absl::InvalidArgumentError("malformed query"));
  query_order order;
  order.connection = connection;
  order.id = r.id();
  order.session = session_id{r.session()};
  order.name = std::move(*what.mutable_resource());
  order.type = std::move(*what.mutable_type());
  order.operation = std::move(*what.mutable_operation());
  if (!may_query(self, order) || !count_query(self, connection, r)) return;
  if (r.consistency() == wire::ATOMIC) {
    order.after_sequence = r.after_sequence();
    s.reads.push_back(std::move(order));
    return s.this_turn.gather();
  }
  if (r.consistency() == wire::SEQUENTIAL) {
    order.seen = index_t{r.seen_index()};
    order.after_sequence = r.after_sequence();
  }
  const auto at_least = order.seen;
  std::vector<query_order> one;
  one.push_back(std::move(order));
  self->send(s.actors.applier, query_orders{at_least, std::move(one)});
}

void ask_status(gateway_self self, net::connection_id connection, const wire::StatusRequest& r) {
  unsigned& asked = self->state.clients[connection].statuses;
  if (!within(self, connection, asked < statuses_max, "questions for the status")) return;
  ++asked;
  answer_status(self, {{r.with_holders(), self->state.clients[connection].principal}, connection});
}

void pong(gateway_self self, net::connection_id connection, std::uint64_t id) {
  const auto& lead = self->state.lead;
  auto* out = respond(self, connection).mutable_pong();
  out->set_id(id);
  out->mutable_leadership()->set_term(lead.term.value());
  out->mutable_leadership()->set_leader(lead.leader.value());
}

void handle(gateway_self self, net::connection_id connection, wire::Request& r) {
  using body = wire::Request::BodyCase;
  switch (r.body_case()) {
    case body::kOpenSession:
      return open_session(self, connection, *r.mutable_open_session());
    case body::kAttach:
      return attach(self, connection, r.attach());
    case body::kCommand:
      return command(self, connection, *r.mutable_command());
    case body::kQuery:
      return query(self, connection, r.query());
    case body::kKeepAlive:
      return keep_alive(self, connection, *r.mutable_keep_alive());
    case body::kCloseSession:
      return close_session(self, connection, *r.mutable_close_session());
    case body::kStatus:
      return ask_status(self, connection, r.status());
    case body::kPing:
      return pong(self, connection, r.ping().id());
    case body::kTransferLeadership:
      return transfer_leadership(self, connection, r.transfer_leadership());
    case body::kRemoveMember:
      return remove_member(self, connection, r.remove_member());
    case body::kSnapshot:
      return send_snapshot(self, connection, r.snapshot());
    case body::BODY_NOT_SET:
      return refuse_client(
          self, connection, absl::UnimplementedError("a request of a newer version"));
  }
}

}  // namespace

void fail_query(
    gateway_self self, net::connection_id to, std::uint64_t id, const absl::Status& why) {
  auto* reply = respond(self, to).mutable_query_reply();
  reply->set_id(id);
  reply->set_code(static_cast<std::uint32_t>(why.code()));
  reply->set_error(std::string(why.message()));
}

void handle_frames(gateway_self self, inbound& in) {
  const auto& s = self->state;
  std::size_t count = 0;
  wire::Request r;
  for (const auto& f : in.frames) {
    const auto i = s.clients.find(in.connection);
    if (i == s.clients.end()) return;
    if (f.type == net::frame_type::client_hello) {
      greet(self, in.connection, f);
      continue;
    }
    const bool is_expected = f.type == net::frame_type::requests && i->second.greeted;
    net::request_reader requests{f.payload.view()};
    while (is_expected && requests.next(r)) {
      if (!within(self, in.connection, ++count <= requests_max, "requests")) return;
      handle(self, in.connection, r);
      if (!s.clients.contains(in.connection)) return;  // refused
    }
    if (!is_expected || requests.is_malformed())
      return refuse_client(self, in.connection, absl::InvalidArgumentError("malformed requests"));
  }
}

}  // namespace atomix::actors
