// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_answers.hpp"

#include "actors/base/refusal.hpp"
#include "actors/session/session_deadlines.hpp"
#include "actors/session/session_delivery.hpp"
#include "actors/session/session_end.hpp"
#include "actors/session/session_link.hpp"
#include "actors/session/session_traffic.hpp"

#include "raft/base/probe.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::actors {
namespace {

void on_reply(live_session& live, wire::Reply& r, std::uint64_t now) {
  auto& calls = live.calls;
  live.delivered.seen = std::max(live.delivered.seen, index_t{r.index()});
  if (calls.commands.empty() || r.sequence() < calls.commands.front().sequence) return;
  const auto at = r.sequence() - calls.commands.front().sequence;
  if (at >= calls.commands.size()) return;
  if (at > 0 && !calls.commands.front().result) sometimes(probe::reply_overtakes);
  auto& command = calls.commands[at];
  if (command.result) return sometimes(probe::reply_repeated);
  if (at == 0) calls.command_waits_ms = now;
  // Until then the oldest query waits for its session's past, not for an answer that may be lost.
  if (!calls.queries.empty()
      && r.sequence() <= calls.queries.begin()->second.request.after_sequence())
    calls.query_waits_ms = now;
  command.index = index_t{r.index()};
  if (r.code() == 0) {
    command.result = outcome{command.index, std::move(*r.mutable_result())};
  } else {
    command.result = status_from_wire(r.code(), r.error());
  }
}

void on_query_reply(session_self self, wire::QueryReply& r) {
  auto& s = self->state;
  // Who leads no more tells of no events: what it shows may be ahead of them. It is asked again.
  if (!s.live || s.link.phase != link_phase::attached) return;
  auto& calls = s.live->calls;
  const auto i = calls.queries.find(r.id());
  if (i == calls.queries.end()) return;
  if (i == calls.queries.begin()) calls.query_waits_ms = now_ms(self);
  const index_t index{r.index()};
  absl::StatusOr<outcome> result = outcome{index, std::move(*r.mutable_result())};
  if (r.code() != 0) result = status_from_wire(r.code(), r.error());
  auto& delivered = s.live->delivered;
  if (result.ok()) delivered.seen = std::max(delivered.seen, index);
  calls.bytes -= i->second.request.query().size();
  delivered.answers.push_back({index, std::move(i->second.done), std::move(result)});
  calls.queries.erase(i);
  deliver(*s.live, *s.mailbox);
}

void on_event(session_delivery& d, wire::Event& e) {
  d.seen = std::max(d.seen, index_t{e.index()});
  if (e.number() <= d.event) return sometimes(probe::event_repeated);
  if (e.number() > d.event + 1 && !d.events.contains(e.number() - 1))
    sometimes(probe::event_overtakes);
  d.events.try_emplace(
      e.number(),
      held_event{
          index_t{e.index()},
          e.after_sequence(),
          std::move(*e.mutable_resource()),
          std::move(*e.mutable_event())});
}

void on_opened_session(session_self self, const wire::SessionOpened& o) {
  auto& s = self->state;
  if (s.live || o.token() != s.opening.token || o.session() == 0) return;
  // The log may hold the first request since then, and says so only now.
  if (now_ms(self) >= deadlines::expiry(s.opening.asked_ms, o.timeout_ms())) {
    s.opening.token.clear();
    return attach(self);
  }
  auto& live = s.live.emplace();
  live.id = session_id{o.session()};
  live.timeout_ms = o.timeout_ms();
  live.kept.confirmed_ms = s.opening.asked_ms;
  live.delivered.seen = index_t{o.session()};  // its opening
  s.opening.early.clear();
  s.search.failures = 0;
  attach(self);
  publish_state(self, session_state::connected);
  take_calls(self);
}

// Whether events up to `last` are here, delivered or not.
bool has_events(const session_delivery& d, std::uint64_t last) {
  if (last <= d.event) return true;
  const auto held = std::distance(d.events.begin(), d.events.upper_bound(last));
  return static_cast<std::uint64_t>(held) == last - d.event;
}

void on_kept(session_self self, const wire::SessionKept& k) {
  auto& s = self->state;
  auto& kept = s.live->kept;
  s.search.failures = 0;
  kept.waiting_ms = 0;
  kept.confirmed_ms = std::max(kept.confirmed_ms, std::min(k.sent_ms(), kept.sent_ms));
  // A late word from a server that leads no more, or has not taken us up yet, proves little.
  if (s.link.phase != link_phase::attached) return;
  publish_state(self, session_state::connected);
  // What was published before has arrived before, unless it was lost on the way: asks for it again.
  // Otherwise nobody would notice the loss of a last event, such as the grant of a lock.
  if (has_events(s.live->delivered, k.last_event())) return;
  sometimes(probe::event_missed);
  attach(self);
}

void on_session_gone(session_self self) {
  auto& s = self->state;
  // What the cluster did before it let go of the session still counts.
  deliver(*s.live, *s.mailbox);
  expire(self);
}

void handle(session_self self, wire::Response& r) {
  auto& s = self->state;
  using body = wire::Response::BodyCase;
  const auto mine = [&](std::uint64_t session) {
    return s.live && session == s.live->id.value();
  };
  switch (r.body_case()) {
    case body::kSessionOpened:
      return on_opened_session(self, r.session_opened());
    case body::kReply:
      return mine(r.reply().session()) ? on_reply(*s.live, *r.mutable_reply(), now_ms(self))
                                       : void();
    case body::kQueryReply:
      return on_query_reply(self, *r.mutable_query_reply());
    case body::kEvent:
      return mine(r.event().session()) ? on_event(s.live->delivered, *r.mutable_event()) : void();
    case body::kSessionKept:
      return mine(r.session_kept().session()) ? on_kept(self, r.session_kept()) : void();
    case body::kSessionGone:
      return mine(r.session_gone().session()) ? on_session_gone(self) : void();
    case body::kRedirect:
      return on_news(self, r.redirect().leadership());
    case body::kOutOfOrder:
      return mine(r.out_of_order().session()) ? send_from(self, r.out_of_order().expected())
                                              : void();
    case body::kPong:
      return on_news(self, r.pong().leadership());
    case body::kAcknowledge:
      if (mine(r.acknowledge().session())) s.live->delivered.is_awaited = true;
      return;
    case body::kAttached:
    case body::kStatus:
    case body::kLeadershipTransferred:
    case body::kMemberRemoved:
    case body::kSnapshot:
    case body::BODY_NOT_SET:
      return;
  }
}

}  // namespace

void on_responses(session_self self, wire::ResponseBatch& batch) {
  auto& s = self->state;
  for (auto& r : *batch.mutable_responses()) {
    const bool lived = s.live.has_value();
    handle(self, r);
    // It has ended: what else came is of no concern to the next one.
    if (lived && !s.live) return;
  }
  if (!s.live) return;
  deliver(*s.live, *s.mailbox);
  note_taken(s.live->delivered, s.options.callbacks);
  if (std::exchange(s.live->delivered.is_awaited, false)) acknowledge_once_taken(self);
  acknowledge_events(self);
}

}  // namespace atomix::actors
