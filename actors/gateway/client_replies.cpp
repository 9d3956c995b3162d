// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/client_replies.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/gateway/command_flow.hpp"
#include "actors/gateway/session_requests.hpp"
#include "actors/rules/refused_command.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/handle/deletion_notice.hpp"
#include "resources/handle/denial_notice.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

// The client loses the session at once. What the session holds is released after its timeout.
void expire_session(gateway_self self, session_id session, const std::string& why) {
  self->state.world.log(severity::warning, self->state.faces.describe(session) + why);
  log::Entry entry;
  entry.mutable_close_session()->set_session(session.value());
  entry.mutable_close_session()->set_let_expire(true);
  propose(self, entry.SerializeAsString());
}

// Truncates a machine's error, which may have any size, so that it fits into a frame.
std::string_view bounded_error(std::string_view error) {
  constexpr std::size_t error_bytes_max = 64U << 10U;
  return error.substr(0, error_bytes_max);
}

void send_reply(gateway_self self, net::connection_id to, session_reply& r) {
  const auto code = static_cast<std::uint32_t>(plain_code(r.reply.code, r.reply.error));
  if (!r.reply.error.empty()) r.reply.error = plain_error(std::move(r.reply.error));
  responses_to(self, to).add(
      net::command_reply{
          .session = r.session.value(),
          .sequence = r.reply.sequence,
          .index = r.reply.index.value(),
          .code = code,
          .error = bounded_error(r.reply.error),
          .result = r.reply.result});
}

// The session must end if the event may be neither delivered nor skipped.
bool must_end_at(gateway_state& s, const attachment& a, const resources::session_event& e) {
  if (!s.access.guard().checks_events) {
    if (!e.resource.starts_with(resources::denial_mark)) return false;
    return resources::denial_notice::decode(e.event.view()).ends_session;
  }
  // A notice goes only to sessions that have used the resource, and has no content.
  if (!s.access.guard().rules.are_on() || resources::is_deletion_notice(e.resource, e.event.view()))
    return false;
  return !s.access.authorize_event(s.clients.at(a.connection()).principal, e.resource);
}

void expire_denied_reader(gateway_self self, const event_for& e, const std::string& principal) {
  std::string_view resource = e.event.resource;
  if (resource.starts_with(resources::denial_mark))
    resource.remove_prefix(resources::denial_mark.size());
  expire_session(
      self,
      e.session,
      absl::StrCat(
          " ends: '", escaped(principal), "' may not use '", escaped(resource), "' any more."));
}

// Many large answers at once would close the connection. The client repeats a query that gets no
// answer.
bool must_be_asked_again(const gateway_state& s, const query_answer& a) {
  constexpr std::size_t small_bytes = 16U << 10U;
  constexpr std::size_t unsent_bytes_max = 24U << 20U;
  return a.result.result.size() > small_bytes
         && s.world.network->unsent_bytes(a.connection) + s.responses.waiting_bytes(a.connection)
                > unsent_bytes_max;
}

void deliver_event(gateway_self self, event_for& e) {
  auto& s = self->state;
  attachment* const a = s.sessions.find(e.session);
  if (a == nullptr || !a->receives_events()) return;
  if (must_end_at(s, *a, e.event)) {
    a->suspend();
    return expire_denied_reader(self, e, s.clients.at(a->connection()).principal);
  }
  wire::Event event;
  event.set_session(e.session.value());
  event.set_number(e.event.number);
  event.set_index(e.event.index.value());
  event.set_after_sequence(e.event.after_sequence);
  event.set_resource(std::move(e.event.resource));
  s.this_turn.gather();
  s.responses.add_event(a->connection(), std::move(event), e.event.event);
}

// Sends the results in log order, with a command's reply before its events: a batch may be cut into
// frames anywhere, and clients deliver each frame as it arrives.
void deliver_results(gateway_self self, applied_output& out) {
  const auto by_index = [](const auto& a, const auto& b) {
    return a.reply.index < b.reply.index;
  };
  if (!std::is_sorted(out.replies.begin(), out.replies.end(), by_index))
    std::stable_sort(out.replies.begin(), out.replies.end(), by_index);
  auto e = out.events.begin();
  for (session_reply& r : out.replies) {
    for (; e != out.events.end() && e->event.index < r.reply.index; ++e)
      deliver_event(self, *e);
    attachment* const a = self->state.sessions.find(r.session);
    if (a != nullptr && a->accept_reply(r)) send_reply(self, a->connection(), r);
    if (a != nullptr && a->has_waiting()) propose_waiting(self, r.session, *a);
  }
  for (; e != out.events.end(); ++e)
    deliver_event(self, *e);
}

void deliver_session_changes(gateway_self self, const applied_output& out) {
  auto& s = self->state;
  for (const opened_session& o : out.opened) {
    const net::connection_id connection = s.openings.take(o.token);
    if (connection.is_none()) continue;
    s.faces.note(o.session, s.clients.at(connection).face);
    auto* opened = respond(self, connection).mutable_session_opened();
    opened->set_token(session_token::parse(o.token).chosen);
    opened->set_session(o.session.value());
    opened->set_timeout_ms(o.timeout_ms);
  }
  for (const kept_session& k : out.kept) {
    attachment* const a = s.sessions.find(k.session);
    if (a == nullptr) continue;
    a->keep_alive_answered();
    if (a->connection().is_none()) continue;
    s.faces.note(k.session, s.clients.at(a->connection()).face);
    auto* kept = respond_ahead(self, a->connection()).mutable_session_kept();
    kept->set_session(k.session.value());
    // If this reply overtakes queued events, the client would take them for lost.
    if (s.responses.waiting_bytes(a->connection()) == 0) kept->set_last_event(k.last_event);
    kept->set_sent_ms(k.sent_ms);
  }
  for (const gone_session& g : out.gone) {
    auto [connection, held] = s.sessions.remove(g.session);
    if (g.is_expiring && !connection.is_none())
      s.faces.note(g.session, s.clients.at(connection).face);
    record_end(self, g);
    if (connection.is_none()) continue;
    // The events that these replies waited for have ended with the session.
    for (session_reply& r : held)
      send_reply(self, connection, r);
    auto* gone = respond(self, connection).mutable_session_gone();
    gone->set_session(g.session.value());
    gone->set_closed(g.closed);
    gone->set_by_administrator(s.faces.is_closed(g.session));
  }
}

// When a queue is found full depends on how a replica batches, so the session ends through the log.
void expire_slow_consumer(gateway_self self, session_id session) {
  expire_session(
      self,
      session,
      absl::Substitute(
          " does not take its events: too many wait for it, or one is larger than the limit of $0 "
          "bytes. Its session ends.",
          resources::session_limits{}.event_bytes_max));
}

// A new leader may not know the client's address yet.
void log_change(gateway_state& s, const audited_change& change) {
  const char* const role = change.needs_administrator ? "an administrator" : "a client";
  s.world.log(
      severity::info,
      absl::Substitute(
          "$0 has $1 (entry $2).",
          describe_caller(role, change.principal, s.faces.of(change.session).address),
          change.what,
          change.index.value()));
}

}  // namespace

void on_applied(gateway_self self, applied_output& out) {
  auto& s = self->state;
  s.access.update_owners(out);
  s.space.note_applied(out.bytes_applied);
  for (const call_cost& cost : out.costs)
    s.costs.record(cost, s.now_ms);
  for (const auto& [session, timeout_ms] : out.resumed)
    if (attachment* const a = s.sessions.find(session)) a->resume(timeout_ms, out.replies);
  for (const audited_change& change : out.audited)
    log_change(s, change);
  deliver_results(self, out);
  deliver_session_changes(self, out);
  if (!s.held_answers.answers.empty()) {
    query_answers held = std::exchange(s.held_answers, {});
    on_answers(self, held);
  }
  for (const session_id session : out.overflowed)
    if (s.leads()) expire_slow_consumer(self, session);
  // A disconnected client acknowledges its events when it attaches again.
  for (const session_id session : out.awaited) {
    const attachment* const a = s.sessions.find(session);
    if (a != nullptr && !a->connection().is_none())
      respond(self, a->connection()).mutable_acknowledge()->set_session(session.value());
  }
}

void on_answers(gateway_self self, query_answers& in) {
  add_labels(self->state, in);
  for (query_answer& a : in.answers) {
    // A session may attach again on the same connection while its query is under way.
    if (self->state.sessions.awaits_events(a.connection)) {
      self->state.held_answers.answers.push_back(std::move(a));
      continue;
    }
    // After a leader change the answer could overtake events that it already reflects.
    if (!self->state.reads.complete(a.connection, a.id)) continue;
    if (must_be_asked_again(self->state, a)) continue;
    self->state.this_turn.gather();
    self->state.responses.for_answer(a.connection, a.result.result.size() + a.result.error.size())
        .add(
            net::query_reply{
                .id = a.id,
                .index = a.index.value(),
                .code = static_cast<std::uint32_t>(a.result.code),
                .error = bounded_error(a.result.error),
                .result = a.result.result,
                .last_event = a.last_event,
                .is_declined = a.is_declined});
  }
}

}  // namespace atomix::actors
