// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_traffic.hpp"

#include "actors/base/batch_frames.hpp"
#include "actors/session/session_deadlines.hpp"
#include "actors/session/session_end.hpp"
#include "actors/session/session_link.hpp"

#include "resources/session.pb.h"

#include "raft/base/probe.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

// Servers keep events until they are acknowledged, and give up who lets too many of them pile up.
constexpr std::uint64_t events_acknowledged_together = 1'000;

void add_command(session_self self, pending_command& c) {
  c.sent = true;
  auto* out = self->state.out.add_requests()->mutable_command();
  out->set_session(self->state.live->id.value());
  out->set_sequence(c.sequence);
  out->set_entry(c.entry);
}

void add_query(session_self self, std::uint64_t id, const pending_query& q) {
  const auto& live = *self->state.live;
  auto* out = self->state.out.add_requests()->mutable_query();
  *out = q.request;
  out->set_id(id);
  out->set_session(live.id.value());
  out->set_seen_index(live.delivered.seen.value());
}

std::uint64_t acknowledge_taken(session_delivery& delivered) {
  return delivered.acknowledged_event = *delivered.taken_event;
}

void keep_alive(session_self self) {
  auto& s = self->state;
  auto& [sent_ms, waiting_ms, confirmed_ms] = s.live->kept;
  auto& delivered = s.live->delivered;
  log::Entry entry;
  auto* k = entry.mutable_keep_alive();
  k->set_session(s.live->id.value());
  k->set_replies_seen(delivered.sequence);
  k->set_events_seen(acknowledge_taken(delivered));
  sent_ms = now_ms(self);
  if (waiting_ms == 0) waiting_ms = sent_ms;
  k->set_sent_ms(sent_ms);
  auto* out = s.out.add_requests()->mutable_keep_alive();
  out->set_session(s.live->id.value());
  out->set_entry(entry.SerializeAsString());
}

// The log may hold the first request with this token, so the session's time counts from there: once
// too much of it has passed, another session is asked for.
void renew_token(session_self self) {
  auto& s = self->state;
  auto& token = s.opening.token;
  const auto now = now_ms(self);
  if (!token.empty() && now < s.opening.asked_ms + s.options.timeout_ms / 2) return;
  s.opening.asked_ms = now;
  token.clear();
  for (int i = 0; i < 2; ++i) {
    const auto half = s.random.next();
    token.append(reinterpret_cast<const char*>(&half), sizeof half);
  }
}

void open(session_self self) {
  auto& s = self->state;
  renew_token(self);
  log::Entry entry;
  entry.mutable_open_session()->set_token(s.opening.token);
  entry.mutable_open_session()->set_timeout_ms(s.options.timeout_ms);
  auto* out = s.out.add_requests()->mutable_open_session();
  out->set_token(s.opening.token);
  out->set_entry(entry.SerializeAsString());
}

void ask_to_close(session_self self) {
  auto& s = self->state;
  log::Entry entry;
  entry.mutable_close_session()->set_session(s.live->id.value());
  auto* out = s.out.add_requests()->mutable_close_session();
  out->set_session(s.live->id.value());
  out->set_entry(entry.SerializeAsString());
}

void take_up(session_self self) {
  auto& s = self->state;
  auto& live = *s.live;
  auto& commands = live.calls.commands;
  const auto first =
      std::find_if(commands.begin(), commands.end(), [](const auto& c) { return !c.result; });
  auto* out = s.out.add_requests()->mutable_attach();
  out->set_session(live.id.value());
  out->set_next_sequence(first == commands.end() ? live.calls.last_sequence + 1 : first->sequence);
  out->set_events_seen(live.delivered.event);
  out->set_attempt(++live.attempts);
  // Asks, through the log, whether the session still lives.
  keep_alive(self);
  // Holes in the sequence (answered, but behind an unanswered one) are sent too: the server counts.
  // It proposes only what it has not proposed already.
  for (auto c = first; c != commands.end(); ++c)
    add_command(self, *c);
  for (const auto& [id, q] : live.calls.queries)
    add_query(self, id, q);
  // Last: what was called before `close` is done before it.
  if (s.closing_ms != 0) ask_to_close(self);
}

void queue_command(session_self self, session_call& call) {
  auto& s = self->state;
  auto& calls = s.live->calls;
  auto& delivered = s.live->delivered;
  if (calls.commands.empty()) calls.command_waits_ms = now_ms(self);
  log::Entry entry;
  auto* c = entry.mutable_command();
  c->set_session(s.live->id.value());
  c->set_sequence(++calls.last_sequence);
  c->set_resource(std::move(call.resource.name));
  c->set_type(std::move(call.resource.type));
  c->set_operation(std::move(call.operation));
  c->set_replies_seen(delivered.sequence);
  c->set_events_seen(acknowledge_taken(delivered));
  calls.commands.push_back(
      {calls.last_sequence, entry.SerializeAsString(), std::move(call.done), false, {}, {}});
  calls.bytes += calls.commands.back().entry.size();
  if (s.link.phase == link_phase::attached) add_command(self, calls.commands.back());
}

wire::Consistency on_the_wire(consistency level) {
  switch (level) {
    case consistency::atomic:
      return wire::ATOMIC;
    case consistency::sequential:
      return wire::SEQUENTIAL;
    case consistency::local:
      return wire::LOCAL;
  }
  return wire::ATOMIC;
}

void queue_query(session_self self, session_call& call) {
  auto& s = self->state;
  auto& calls = s.live->calls;
  log::Query what;
  what.set_resource(std::move(call.resource.name));
  what.set_type(std::move(call.resource.type));
  what.set_operation(std::move(call.operation));
  pending_query q;
  q.request.set_after_sequence(calls.last_sequence);
  q.request.set_consistency(on_the_wire(call.level));
  q.request.set_query(what.SerializeAsString());
  q.done = std::move(call.done);
  calls.bytes += q.request.query().size();
  if (calls.queries.empty()) calls.query_waits_ms = now_ms(self);
  const auto id = ++calls.last_query;
  const auto& kept = calls.queries.emplace(id, std::move(q)).first->second;
  if (s.link.phase == link_phase::attached) add_query(self, id, kept);
}

absl::Status out_of_reach(const session_options& options) {
  return absl::UnavailableError(absl::StrCat(
      "the cluster has been out of reach for ",
      options.timeout_ms,
      " ms since this call, which was not sent: call again"));
}

absl::Status too_large(const session_options& options, std::size_t size) {
  return absl::InvalidArgumentError(absl::StrCat(
      "an operation of ",
      size,
      " bytes exceeds the limit of ",
      options.operation_bytes_max,
      ": store large things elsewhere and keep their place here"));
}

void take_call(session_self self, session_call& call) {
  auto& s = self->state;
  const auto size = size_of(call);
  if (size > s.options.operation_bytes_max) return call.done(too_large(s.options, size));
  const auto& calls = s.live->calls;
  const auto waiting =
      calls.commands.size() + calls.queries.size() + s.live->delivered.answers.size();
  if (waiting >= s.options.outstanding_max || calls.bytes + size > s.options.outstanding_bytes_max)
    return call.done(too_many_calls(s.options));
  if (call.is_query) {
    queue_query(self, call);
  } else {
    queue_command(self, call);
  }
}

// Under the mailbox's lock.
void note_early_calls(session_self self) {
  auto& early = self->state.opening.early;
  std::size_t noted = 0;
  for (const auto& calls : early)
    noted += calls.count;
  const auto now = self->state.mailbox->calls.size();
  if (now > noted) early.push_back({now - noted, now_ms(self)});
}

}  // namespace

std::size_t size_of(const session_call& call) {
  return call.operation.size() + call.resource.name.size() + call.resource.type.size();
}

absl::Status too_many_calls(const session_options& options) {
  return too_many_at_once(absl::ResourceExhaustedError(absl::StrCat(
      "more than ",
      options.outstanding_max,
      " calls or ",
      options.outstanding_bytes_max,
      " bytes at once: wait for some of them")));
}

void attach(session_self self) {
  auto& s = self->state;
  s.link.phase = link_phase::attached;
  s.link.since_ms = now_ms(self);
  if (!s.live) return open(self);
  s.live->calls.command_waits_ms = s.live->calls.query_waits_ms = s.link.since_ms;
  s.live->kept.waiting_ms = 0;
  take_up(self);
}

void send_from(session_self self, std::uint64_t sequence) {
  auto& commands = self->state.live->calls.commands;
  if (commands.empty()) return;
  // What was answered meanwhile cannot be sent again: agree on the numbers anew.
  if (sequence < commands.front().sequence) return attach(self);
  for (auto& c : commands)
    if (c.sequence >= sequence) add_command(self, c);
}

void take_calls(session_self self) {
  auto& s = self->state;
  std::vector<session_call> calls;
  bool over = false;
  {
    const std::lock_guard lock{s.mailbox->mutex};
    s.mailbox->calls_queued = false;
    // Commands carry the session's id: those called before it exists stay in the mailbox.
    over = is_over(*s.mailbox);
    if (!s.live && !over) return note_early_calls(self);
    calls.swap(s.mailbox->calls);
    s.mailbox->calls_bytes = 0;
  }
  for (auto& call : calls) {
    if (over || s.closing_ms != 0) {
      call.done(session_has_ended());
    } else {
      take_call(self, call);
    }
  }
}

// Room for several calls: more than one may wait, and they are small.
void offer_room(session_self self) {
  const auto& s = self->state;
  std::size_t calls = 0;
  std::size_t bytes = 0;
  if (s.live) {
    const auto& under_way = s.live->calls;
    calls = under_way.commands.size() + under_way.queries.size() + s.live->delivered.answers.size();
    bytes = under_way.bytes;
  }
  decltype(s.mailbox->room) waiting;
  {
    const std::lock_guard lock{s.mailbox->mutex};
    calls += s.mailbox->calls.size();
    bytes += s.mailbox->calls_bytes;
    const bool has_room =
        calls == 0
        || (2 * calls < s.options.outstanding_max && 2 * bytes < s.options.outstanding_bytes_max);
    if (has_room) waiting.swap(s.mailbox->room);
  }
  for (const auto& go_on : waiting)
    go_on(absl::OkStatus());
}

void refuse_early_calls(session_self self, std::uint64_t now) {
  auto& s = self->state;
  std::vector<session_call> late;
  {
    const std::lock_guard lock{s.mailbox->mutex};
    auto& calls = s.mailbox->calls;
    std::size_t count = 0;
    for (; now >= deadlines::early_calls(s); s.opening.early.pop_front())
      count += s.opening.early.front().count;
    const auto end = calls.begin() + static_cast<std::ptrdiff_t>(count);
    late.assign(std::make_move_iterator(calls.begin()), std::make_move_iterator(end));
    calls.erase(calls.begin(), end);
    for (const auto& call : late)
      s.mailbox->calls_bytes -= size_of(call);
  }
  for (auto& call : late)
    call.done(out_of_reach(s.options));
}

void acknowledge_events(session_self self) {
  const auto& s = self->state;
  const auto& d = s.live->delivered;
  const bool many = *d.taken_event - d.acknowledged_event >= events_acknowledged_together;
  if (many && s.link.phase == link_phase::attached) keep_alive(self);
}

void acknowledge_once_taken(session_self self) {
  const auto to = caf::actor_cast<caf::weak_actor_ptr>(session_actor{self});
  run_on(self->state.options.callbacks, [to] {
    if (const auto session = caf::actor_cast<session_actor>(to))
      caf::anon_send(session, events_taken{});
  });
}

void acknowledge_awaited(session_self self) {
  const auto& s = self->state;
  if (!s.live || s.link.phase != link_phase::attached) return;
  if (*s.live->delivered.taken_event > s.live->delivered.acknowledged_event) keep_alive(self);
}

void keep_up(session_self self, std::uint64_t now) {
  const auto& s = self->state;
  if (now >= deadlines::calls(s)) {
    sometimes(probe::calls_sent_again);
    return attach(self);
  }
  if (now >= deadlines::kept(s)) {
    sometimes(probe::keep_alive_sent_again);
    return attach(self);
  }
  if (now >= deadlines::keep_alive(s)) keep_alive(self);
}

void begin_close(session_self self) {
  auto& s = self->state;
  take_calls(self);  // those came before
  const bool first = s.closing_ms == 0;
  if (first) s.closing_ms = now_ms(self);
  if (!s.live || is_over(s)) return end(self, session_state::closed);
  if (first && s.link.phase == link_phase::attached) ask_to_close(self);
}

void flush(session_self self) {
  auto& s = self->state;
  if (s.out.requests_size() == 0) return;
  if (s.link.phase != link_phase::greeted && s.link.phase != link_phase::attached) {
    s.out.Clear();
    return;
  }
  s.world.network->send(
      s.link.connection, take_frames(net::frame_type::requests, s.out, s.options.frame_bytes_max));
}

}  // namespace atomix::actors
