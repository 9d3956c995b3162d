// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/client_queries.hpp"

#include "actors/base/alarm.hpp"
#include "actors/base/call_contents.hpp"
#include "actors/base/parse.hpp"
#include "actors/gateway/client_requests.hpp"

#include "net/flat_message.hpp"
#include "resources/session.pb.h"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

absl::Status read_query(const net::query_request& r, query_order& out) {
  query_content what;
  std::optional<log::Query> parsed;
  if (!net::protobuf_wire::read_flat(r.query, what)) {
    parsed = parse<log::Query>(r.query);
    if (!parsed) return absl::InvalidArgumentError("malformed query");
    what = query_content::of(*parsed);
  }
  out.session = session_id{r.session};
  out.name = what.resource;
  out.type = what.type;
  out.operation = what.operation;
  const bool is_for_logins = out.type == resources::access::system_name
                             && what.caller == resources::access::member_principal;
  if (out.type == resources::access::type_with_callers || is_for_logins) out.caller = what.caller;
  out.own_after = index_t{what.own_after};
  out.is_atomic = r.consistency == wire::ATOMIC;
  if (r.consistency == wire::SEQUENTIAL) out.seen = index_t{r.seen_index};
  if (r.consistency == wire::SEQUENTIAL || r.consistency == wire::ATOMIC)
    out.after_sequence = r.after_sequence;
  return absl::OkStatus();
}

// Only this query fails: the connection stays open.
void refuse_query(gateway_self self, const query_order& order, const absl::Status& why) {
  auto* reply = respond(self, order.connection).mutable_query_reply();
  reply->set_id(order.id);
  reply->set_code(static_cast<std::uint32_t>(why.code()));
  reply->set_error(std::string(why.message()));
  reply->set_is_declined(order.reader.has_value());
}

void send_to_applier(gateway_self self, query_order&& order, bool needs_read_index) {
  auto& s = self->state;
  if (needs_read_index) {
    s.reads.await_index(std::move(order));
    return s.this_turn.gather();
  }
  query_orders one{order.seen, {}};
  one.queries.push_back(std::move(order));
  self->send(s.actors.applier, std::move(one));
}

// Requires: the query is in flight.
void forward_query(gateway_self self, query_order&& order) {
  auto& s = self->state;
  const bool is_atomic = order.is_atomic;
  auto [wanted, refusal] = s.features.check(
      s.setup.registry, order.type, resources::operation_kind::query, order.operation);
  if ((!wanted.empty() || !refusal.empty()) && !s.leads()) {
    if (s.reads.complete(order.connection, order.id)) redirect(self, order.connection);
    return;
  }
  if (!refusal.empty()) {
    if (s.reads.complete(order.connection, order.id))
      refuse_query(self, order, absl::InvalidArgumentError(refusal));
    return;
  }
  if (!wanted.empty()) {
    return await_features(self, std::move(wanted), [self, order = std::move(order)] {
      if (self->state.reads.is_in_flight(order)) forward_query(self, query_order{order});
    });
  }
  if (planted(bug::seen_index_ignored) && s.leads()) order.seen = {};
  // The feature gate uses the newest configuration, so the query must wait until that is applied.
  if (s.leads()) order.seen = std::max(order.seen, s.roster.mine.configured);
  send_to_applier(self, std::move(order), is_atomic);
}

// The applier checks the access rules, in the state that it reads.
absl::Status admit_at_member(gateway_state& s, query_order& order) {
  if (s.roster.kind == member_kind::reserve)
    return absl::UnavailableError("it is a reserve, which has no data");
  const auto [wanted, refusal] = s.features.check(
      s.setup.registry, order.type, resources::operation_kind::query, order.operation);
  if (order.type.empty() || !wanted.empty() || !refusal.empty())
    return absl::FailedPreconditionError("only the leader answers this query");
  if (planted(bug::member_ignores_seen)) order.seen = {};
  order.seen = std::max(order.seen, s.roster.settled);
  return absl::OkStatus();
}

void use_lease(const read_lease& lease, query_order& order) {
  order.seen = std::max(order.seen, lease.index());
  order.lease_end_ms = lease.end_ms();
}

void forward_at_member(gateway_self self, query_order&& order) {
  auto& s = self->state;
  const bool is_atomic = !planted(bug::follower_skips_read_index) && order.is_atomic;
  // etcd's clients expect reads without a quorum, and there is no rule that could be outdated.
  const bool is_for_open_port = !order.caller.empty() && !s.access.guard().rules.are_on();
  if (!s.setup.tls || is_for_open_port) return send_to_applier(self, std::move(order), is_atomic);
  const read_lease& lease = s.reads.lease();
  if (is_atomic || s.now_ms >= lease.end_ms()) {
    order.lease_end_ms = read_lease{s.now_ms, {}}.end_ms();
    return send_to_applier(self, std::move(order), true);
  }
  if (s.reads.renew_lease(s.now_ms)) s.this_turn.gather();
  use_lease(lease, order);
  send_to_applier(self, std::move(order), false);
}

// A client may send a query before it learns that the leadership has changed. The answer would
// overtake the events that the client has missed. It sends the query again when it has attached.
bool is_ahead_of_attach(gateway_state& s, const query_order& order) {
  return s.leads() && !order.reader && !order.session.is_none()
         && s.sessions.find(order.session, order.connection) == nullptr;
}

}  // namespace

absl::Status handle_query(
    gateway_self self, const client_connection& client, const net::query_request& r) {
  auto& s = self->state;
  query_order order;
  order.connection = client.id;
  order.id = r.id;
  absl::Status verdict = read_query(r, order);
  if (r.at_member) order.reader = client.principal;
  if (!order.caller.empty() && !may_name_callers(s, client))
    verdict = absl::PermissionDeniedError("only members may call on behalf of others");
  if (verdict.ok()) {
    verdict =
        r.at_member ? admit_at_member(s, order) : s.access.authorize_query(client.principal, order);
  }
  if (!verdict.ok()) {
    // Report a session that has ended first, so that its client does not blame a missing rule.
    if (!r.at_member && !s.access.guard().owns({client.principal, session_id{r.session}}))
      respond(self, client.id).mutable_session_gone()->set_session(r.session);
    refuse_query(self, order, verdict);
    return absl::OkStatus();
  }
  if (is_ahead_of_attach(s, order)) return absl::OkStatus();
  const absl::StatusOr<bool> is_new = s.reads.admit(order, r.query.size(), s.setup.connection);
  if (!is_new.ok()) return is_new.status();
  if (!*is_new) {
    sometimes(probe::request_repeated);
  } else if (r.at_member) {
    forward_at_member(self, std::move(order));
  } else {
    forward_query(self, std::move(order));
  }
  return absl::OkStatus();
}

bool admit_direct_read(gateway_self self, query_order& order) {
  auto& s = self->state;
  order.reader.emplace();
  if (!admit_at_member(s, order).ok()) return false;
  if (!s.setup.tls) return true;
  order.reader = s.setup.shared_name.empty() ? s.setup.name : s.setup.shared_name;
  use_lease(s.reads.lease(), order);
  return !s.reads.lease().is_due(now_ms(self));
}

}  // namespace atomix::actors
