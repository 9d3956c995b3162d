// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_access.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/gateway/gateway_limits.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {
namespace {

const std::string& principal_at(gateway_self self, net::connection_id connection) {
  return self->state.clients.at(connection).principal;
}

bool pass_or_refuse(gateway_self self, net::connection_id from, const absl::Status& verdict) {
  if (verdict.ok()) return true;
  ++self->state.denied;
  refuse_client(self, from, verdict);
  return false;
}

bool refuse_forgery(gateway_self self, net::connection_id from) {
  return pass_or_refuse(
      self,
      from,
      absl::PermissionDeniedError("the entry is of another session or kind than its request"));
}

}  // namespace

bool may_open(gateway_self self, net::connection_id from, wire::OpenSession& r) {
  if (!self->state.is_guarded()) return true;
  const std::string& principal = principal_at(self, from);
  r.set_token(session_token{principal, r.token()}.encode());
  r.set_entry(opening_with(r.token(), r.entry()));
  return pass_or_refuse(self, from, self->state.access.check_opening(principal));
}

bool may_attach(gateway_self self, net::connection_id from, session_id session) {
  if (self->state.access.owns({principal_at(self, from), session})) return true;
  respond(self, from).mutable_session_gone()->set_session(session.value());
  return false;
}

bool may_propose(gateway_self self, net::connection_id from, wire::Command& r) {
  auto& s = self->state;
  if (!s.is_guarded()) return true;
  const auto verdict = s.access.screen(
      {principal_at(self, from), session_id{r.session()}},
      *r.mutable_entry(),
      s.setup.registry,
      s.setup.tls == tls_mode::require);
  if (verdict == access_guard::verdict::denied) ++s.denied;
  return verdict != access_guard::verdict::forged || refuse_forgery(self, from);
}

bool may_maintain(
    gateway_self self, net::connection_id from, session_id session, const std::string& entry) {
  return !self->state.is_guarded() || only_maintains(session, entry) || refuse_forgery(self, from);
}

bool may_query(gateway_self self, query_order& order) {
  auto& s = self->state;
  if (!s.access.rules.are_on()) return true;
  const std::string& principal = principal_at(self, order.connection);
  const bool lists = order.type.empty();
  const absl::Status verdict =
      s.access.check_query({principal, order.session}, lists ? nullptr : &order.name);
  if (!verdict.ok()) {
    ++s.denied;
    fail_query(self, order.connection, order.id, verdict);
    return false;
  }
  if (!lists) return true;
  order.is_visible = [own = s.access.rules.of(principal), principal](const std::string& name) {
    return own.may_read(principal, name);
  };
  return true;
}

bool may_administer(gateway_self self, net::connection_id from) {
  const auto& s = self->state;
  return pass_or_refuse(
      self,
      from,
      s.knows_rules() ? s.access.check_administrator(principal_at(self, from))
                      : absl::UnavailableError("this member has not caught up yet: try again"));
}

bool may_deliver(gateway_self self, attachment& a, const event_for& e) {
  auto& s = self->state;
  if (!s.access.rules.are_on()) return true;
  const std::string& principal = principal_at(self, a.connection);
  if (s.access.rules.may_read(principal, e.event.resource)) return true;
  ++s.denied;
  a.resumed = false;  // holds back everything behind this event
  propose_expiry(self, e.session);
  s.world.log(
      severity::warning,
      absl::StrCat(
          "session ",
          e.session.value(),
          " ends: '",
          escaped(principal),
          "' may not read '",
          escaped(e.event.resource),
          "' any more."));
  return false;
}

void use_rules(gateway_self self, access_guard now) {
  auto& s = self->state;
  const bool were_on = s.access.rules.are_on();
  s.access = std::move(now);
  if (were_on) return;
  std::erase_if(s.sessions, [&](const auto& each) {
    const auto& [session, a] = each;
    if (a.connection.is_none() || may_attach(self, a.connection, session)) return false;
    s.clients.at(a.connection).sessions.erase(session);
    return true;
  });
}

void note_owners(gateway_state& s, const applied_output& out) {
  if (!s.access.rules.are_on()) return;
  for (const opened_session& o : out.opened)
    s.access.owners.emplace(o.session, session_token::parse(o.token).principal);
  for (const gone_session& g : out.gone)
    s.access.owners.erase(g.session);
}

void propose_expiry(gateway_self self, session_id session) {
  log::Entry entry;
  entry.mutable_close_session()->set_session(session.value());
  entry.mutable_close_session()->set_let_expire(true);
  self->state.commands.emplace_back(entry.SerializeAsString());
  self->state.this_turn.gather();
}

}  // namespace atomix::actors
