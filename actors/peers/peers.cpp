// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peers.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/parse.hpp"
#include "actors/peers/peer_admission.hpp"
#include "actors/rules/hash_frames.hpp"
#include "actors/rules/replica_start.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"

#include "instrumentation/probe.hpp"
#include "raft/core/message_check.hpp"

#include <absl/container/inlined_vector.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <variant>

namespace atomix::actors {
namespace {

void perform(peers_self self, const link_effects& out) {
  if (!out.lost.is_none()) self->send(self->state.actors.node, peer_down{out.lost, false});
  if (!out.link.empty()) self->scheduled_send(peers_actor{self}, out.due, redial_due{out.link});
}

void on_opened(peers_self self, const connection_opened& c) {
  perform(self, self->state.links.on_opened(c.connection, self->clock().now()));
}

void on_closed(peers_self self, const connection_closed& c) {
  if (self->state.callers.find(c.connection) != nullptr) return on_caller_gone(self, c.connection);
  perform(self, self->state.links.on_closed(c.connection, c.why, self->clock().now()));
}

void on_server_hello(peers_self self, net::connection_id connection, const net::frame& f) {
  const auto hello = parse<wire::ServerHello>(f);
  if (!hello) return;
  const node_id id{hello->id()};
  std::vector<known_member> members;
  for (const wire::Member& m : hello->members())
    members.push_back({node_id{m.id()}, m.name(), m.address()});
  if (self->state.roster.asks_list && self->state.links.connections().contains(connection))
    note_agreement(self, id);
  perform(self, self->state.links.on_answer(connection, id, self->clock().now()));
  if (!hello->only_confirms()) self->state.links.on_members(connection, id, std::move(members));
}

void on_refusal(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  const auto refusal = parse<wire::Refusal>(f);
  if (!refusal || !s.links.connections().contains(connection)) return;
  const std::string why = escaped(refusal->message(), sentence_bytes_max);
  const auto is = [&](absl::StatusCode code) {
    return refusal->code() == static_cast<unsigned>(code);
  };
  if (refusal->removed()) {
    self->send(s.actors.node, is(absl::StatusCode::kAlreadyExists) ? expelled{why} : expelled{});
  } else if (refusal->is_second_restore() && s.roster.asks_list) {
    s.is_stopping = true;
    self->send(s.actors.node, expelled{why});
  } else if (refusal->is_copy()) {
    stop_permanently(
        self, note::copy, escaped(s.roster.mine.cluster), copy_text(s.setup.name, s.notes));
  } else {
    const bool may_pass = is(absl::StatusCode::kUnavailable);
    if (refusal->is_from_member() && !may_pass && s.roster.mine.is_new)
      self->send(s.actors.node, refused_by_member{why});
    s.links.on_refusal(connection, why, may_pass);
  }
}

void on_hashes(peers_self self, node_id from, const net::frame& f) {
  if (auto said = hashes_in(f))
    self->send(self->state.actors.node, peer_hashes{from, *std::move(said)});
}

void on_room(peers_self self, node_id from, const net::frame& f) {
  const auto said = parse<wire::Room>(f);
  if (!said) return;
  const data_room room{std::min(said->bytes(), data_room::unlimited), said->may_grow()};
  self->send(self->state.actors.gateway, member_room{from, room});
}

bool is_reply(const raft::message& m) {
  return std::holds_alternative<raft::append_reply>(m)
         || std::holds_alternative<raft::heartbeat_reply>(m)
         || std::holds_alternative<raft::vote_reply>(m);
}

void await_answer(peers_self self, node_id peer, std::optional<link_silence::time_point> due) {
  if (due) self->scheduled_send(peers_actor{self}, *due, redial_due{{}, peer});
}

void on_inbound(peers_self self, inbound& in) {
  using type = net::frame_type;
  auto& s = self->state;
  // This member must know its own id before it answers.
  if (s.roster.mine.id.is_none()) return s.before_roster.push_back(std::move(in));
  s.world.traffic->from_peers += in.bytes();
  std::vector<raft::message> messages;
  std::vector<net::frame> others;  // passed to the node after the entries that they refer to
  for (const net::frame& f : in.frames) {
    if (f.type == type::server_hello) on_server_hello(self, in.connection, f);
    if (f.type == type::peer_hello) on_hello(self, in.connection, f);
    if (f.type == type::refusal) on_refusal(self, in.connection, f);
    const peer_caller* const caller = s.callers.find(in.connection);
    if (caller == nullptr || !caller->knows_us) continue;
    if (f.type == type::snapshot_request || f.type == type::snapshot_part)
      self->send(s.actors.snapshots, snapshot_said{caller->hello.id, f});
    if (f.type == type::state_hashes || f.type == type::quiet_hashes)
      on_hashes(self, caller->hello.id, f);
    if (f.type == type::room) on_room(self, caller->hello.id, f);
    if (f.type == type::members || f.type == type::read_index || f.type == type::clock)
      others.push_back(f);
    if (f.type != type::raft_message) continue;
    auto message = net::decode_raft_message(f.payload);
    const absl::Status valid = message.ok() ? raft::check_message(*message) : message.status();
    if (!valid.ok()) return refuse_caller(self, in.connection, valid);
    messages.push_back(std::move(*message));
  }
  const peer_caller* const caller = s.callers.find(in.connection);
  if (caller == nullptr) return;
  const node_id from = caller->hello.id;
  if (std::ranges::any_of(messages, is_reply)) s.silence.on_answer(from);
  if (!messages.empty())
    self->send(s.actors.node, peer_messages{from, std::move(messages), s.roster.mine.id});
  for (net::frame& f : others)
    self->send(s.actors.node, peer_said{from, std::move(f)});
}

// A newcomer repeats its hellos: nothing else would show that one was lost.
void send_hellos(peers_self self) {
  auto& s = self->state;
  s.links.send_hellos();
  const bool waits = s.roster.mine.is_new && s.roster.kind != member_kind::reserve;
  if (waits && !std::exchange(s.is_hello_timer_set, true))
    self->delayed_send(peers_actor{self}, stable_time, redial_due{});
}

void on_timer(peers_self self, const redial_due& due) {
  auto& s = self->state;
  if (!due.silent.is_none()) {
    const link_silence::verdict found = s.silence.on_timer(due.silent, self->clock().now());
    if (found.is_silent) s.links.dial_again(due.silent, redial_cause::silence, self->clock().now());
    return await_answer(self, due.silent, found.due);
  }
  if (!due.link.empty()) return perform(self, s.links.on_timer(due.link, self->clock().now()));
  if (std::exchange(s.is_hello_timer_set, false)) send_hellos(self);
}

void close_all(peers_self self) {
  auto& s = self->state;
  for (const net::connection_id connection : s.links.connections())
    perform(self, s.links.close(connection, absl::OkStatus(), self->clock().now()));
  for (const net::connection_id connection : s.callers.connections()) {
    s.close_caller(connection);
    on_caller_gone(self, connection);
  }
}

// A snapshot hides the term of the configuration's entry. The others know that term already.
bool tells_more(peer_hello now, const peer_hello& before) {
  if (now.configured_term.is_none()) now.configured_term = before.configured_term;
  return now != before;
}

void on_roster(peers_self self, roster& now) {
  auto& s = self->state;
  const peer_hello& before = s.roster.mine;
  // The others must see that the member with the old id is gone.
  if (now.mine.id != before.id) close_all(self);
  if (before.is_new && before.is_new->is_blank) s.last_blank = self->clock().now();
  if (now.mine.configured != before.configured) s.links.forget_reported_members();
  const bool has_new_hello = tells_more(now.mine, before);
  s.roster = std::move(now);
  s.links.update();
  if (has_new_hello) send_hellos(self);
  recheck_membership(self);
  for (inbound& in : std::exchange(s.before_roster, {}))
    on_inbound(self, in);
}

void refuse_newcomer(peers_self self, const turn_away& t) {
  const auto& s = self->state;
  // The obstacle is temporary, so the newcomer stays connected.
  if (absl::IsUnavailable(t.why))
    return s.world.log(severity::warning, absl::StrCat(t.why.message(), "."));
  const bool is_final = absl::IsAborted(t.why) || absl::IsAlreadyExists(t.why);
  const refusal_kind kind = is_final ? refusal_kind::removed : refusal_kind::plain;
  for (const net::connection_id connection : s.callers.connections()) {
    if (s.callers.find(connection)->hello.id == t.peer)
      refuse_caller(self, connection, t.why, kind);
  }
}

void send_frames(peers_self self, peer_frames& out) {
  const net::connection_id to = self->state.links.connection_to(out.to);
  if (to.is_none()) return;
  self->state.world.traffic->to_peers += out.bytes.size();
  self->state.world.network->send(to, std::move(out.bytes));
}

// Entries with equal ids are equal, and so are all before them.
bool is_same_append(const raft::message& one, const raft::message& other) {
  const auto* const a = std::get_if<raft::append_request>(&one);
  const auto* const b = std::get_if<raft::append_request>(&other);
  if (a == nullptr || b == nullptr || a->entries.empty() || b->entries.empty()) return false;
  return a->term == b->term && a->commit == b->commit && a->previous == b->previous
         && a->entries.back().id == b->entries.back().id;
}

void on_outbox(peers_self self, const outbox& out) {
  auto& s = self->state;
  using pending_write = std::pair<net::connection_id, std::string>;
  absl::InlinedVector<pending_write, 8> writes;  // one for each connection
  // The message that `frame` holds; followers mostly get the same one.
  const raft::message* encoded = nullptr;
  std::string frame;
  for (const raft::outbound& m : out.messages) {
    const net::connection_id to = s.links.connection_to(m.to);
    if (to.is_none()) {
      sometimes(probe::message_without_connection);
      continue;
    }
    // A leader sends heartbeats beside its appends, so these need no look at the clock.
    if (std::holds_alternative<raft::heartbeat>(m.body)
        || std::holds_alternative<raft::vote_request>(m.body))
      await_answer(self, m.to, s.silence.on_request(m.to, self->clock().now()));
    auto write = std::ranges::find(writes, to, &pending_write::first);
    if (write == writes.end()) write = writes.insert(write, {to, {}});
    if (encoded == nullptr || !is_same_append(*encoded, m.body)) {
      encoded = &m.body;
      frame.clear();
      net::append_raft_frame(frame, m.body);
    }
    if (&m == &out.messages.back() && write->second.empty()) {
      write->second.swap(frame);
    } else {
      write->second += frame;
    }
  }
  for (auto& [connection, bytes] : writes) {
    s.world.traffic->to_peers += bytes.size();
    s.world.network->send(connection, std::move(bytes));
  }
}

}  // namespace

peers_actor::behavior_type peers(
    peers_self self,
    const world& world,
    const replica_setup& setup,
    const close_connection& close,
    const member_notes& notes) {
  auto& s = self->state;
  s.notes = notes;
  s.close_caller = close;
  s.world = world;
  s.setup = setup;
  s.silence.set_election_timeout(
      std::chrono::milliseconds{setup.timing.election_ticks * setup.timing.tick_ms});
  s.links.start(std::make_unique<forwarding_handler<peers_actor>>(peers_actor{self}));
  return {
      [=](const outbox& out) { on_outbox(self, out); },
      [=](inbound& in) { on_inbound(self, in); },
      [=](replica_refs& actors) { self->state.actors = std::move(actors); },
      [=](peer_frames& out) { send_frames(self, out); },
      [=](roster& now) { on_roster(self, now); },
      [=](access_guard& now) {
        self->state.access = std::move(now);
        recheck_identities(self);
      },
      [=](const turn_away& t) { refuse_newcomer(self, t); },
      [=](const redial_due& due) { on_timer(self, due); },
      [=](const connection_opened& c) { on_opened(self, c); },
      [=](const connection_closed& c) { on_closed(self, c); },
  };
}

}  // namespace atomix::actors
