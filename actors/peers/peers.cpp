// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peers.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/refusal.hpp"
#include "actors/peers/hello_check.hpp"
#include "actors/peers/peer_callers.hpp"
#include "actors/peers/peer_identity.hpp"
#include "actors/peers/peer_links.hpp"
#include "actors/peers/peer_lists.hpp"
#include "actors/rules/replica_start.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"

#include "raft/base/probe.hpp"
#include "raft/core/message_check.hpp"

#include <absl/container/inlined_vector.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace atomix::actors {
namespace {

void on_closed(peers_self self, const connection_closed& c) {
  auto& s = self->state;
  if (s.accepted.contains(c.connection)) return on_caller_gone(self, c.connection);
  on_link_closed(self, c.connection, c.why);
}

void on_opened(peers_self self, net::connection_id connection) {
  auto& s = self->state;
  const auto i = s.by_dialled.find(connection);
  if (i == s.by_dialled.end()) return;
  auto& link = s.links.at(i->second);
  if (const absl::Status known = check_dialled(s, link); !known.ok())
    return drop_connection(self, connection, known);
  link.up = true;
  link.opened = self->clock().now();
  introduce(self, link);
}

void on_refusal(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::Refusal refusal;
  const auto bytes = f.payload.view();
  const auto i = s.by_dialled.find(connection);
  if (i == s.by_dialled.end()) return;
  if (!refusal.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  const std::string why = escaped(refusal.message(), sentence_bytes_max);
  const bool has_used_name =
      refusal.code() == static_cast<unsigned>(absl::StatusCode::kAlreadyExists);
  if (refusal.removed())
    return self->send(s.actors.node, has_used_name ? expelled{why} : expelled{});
  if (refusal.is_copy()) {
    return stop_for_good(
        self, note::copy, escaped(s.known.mine.cluster), copy_text(s.setup.name, s.notes));
  }
  auto& link = s.links.at(i->second);
  // Otherwise it will not change its mind soon.
  if (refusal.code() != static_cast<unsigned>(absl::StatusCode::kUnavailable))
    link.pause.lengthen();
  link.refusal = absl::FailedPreconditionError(why);
}

void on_inbound(peers_self self, inbound& in) {
  auto& s = self->state;
  // It must know itself before it answers others.
  if (s.known.mine.id.is_none()) return s.early.push_back(std::move(in));
  peer_messages batch;
  for (const auto& f : in.frames) {
    if (f.type == net::frame_type::server_hello) {
      on_members_named(self, in.connection, f);
      continue;
    }
    if (f.type == net::frame_type::peer_hello) {
      on_hello(self, in.connection, f);
      continue;
    }
    if (f.type == net::frame_type::refusal) {
      on_refusal(self, in.connection, f);
      continue;
    }
    const auto caller = s.accepted.find(in.connection);
    const bool counts = caller != s.accepted.end() && caller->second.knows_us;
    const bool is_of_snapshot =
        f.type == net::frame_type::snapshot_request || f.type == net::frame_type::snapshot_part;
    if (is_of_snapshot && counts) {
      self->send(s.actors.snapshots, snapshot_said{caller->second.said.id, f});
      continue;
    }
    if (f.type != net::frame_type::raft_message || !counts) continue;
    auto message = net::decode_raft_message(f.payload);
    if (!message.ok()) return refuse(self, in.connection, message.status());
    if (auto sound = raft::check_message(*message); !sound.ok())
      return refuse(self, in.connection, sound);
    batch.messages.push_back(std::move(*message));
  }
  const auto i = s.accepted.find(in.connection);
  if (batch.messages.empty() || i == s.accepted.end()) return;
  batch.from = i->second.said.id;
  batch.to = s.known.mine.id;
  self->send(s.actors.node, std::move(batch));
}

// As long as members look for each other nothing else tells that a word was lost.
void introduce_to_all(peers_self self) {
  auto& s = self->state;
  for (const auto& [key, link] : s.links)
    if (link.up) introduce(self, link);
  if (s.known.mine.is_new && !std::exchange(s.repeats, true))
    self->delayed_send(peers_actor{self}, useful_time, redial_due{});
}

// The others must see that the member with the old number is gone.
void close_all(peers_self self) {
  auto& s = self->state;
  while (!s.by_dialled.empty())
    drop_connection(self, s.by_dialled.begin()->first, absl::OkStatus());
  while (!s.accepted.empty()) {
    s.hang_up(s.accepted.begin()->first);
    on_caller_gone(self, s.accepted.begin()->first);
  }
}

void on_due(peers_self self, const redial_due& due) {
  auto& s = self->state;
  if (due.link.empty() && std::exchange(s.repeats, false)) return introduce_to_all(self);
  const auto found = s.links.find(due.link);
  // Earlier ones were overtaken by a greeting.
  if (found == s.links.end() || self->clock().now() < found->second.redial) return;
  const peer_link& link = found->second;
  if (link.dialled.is_none()) return dial(self, due.link);
  if (!link.is_astray) return;
  drop_connection(
      self, link.dialled, absl::UnavailableError("a server with another data directory is there"));
}

void on_roster(peers_self self, roster& now) {
  auto& s = self->state;
  if (now.mine.id != s.known.mine.id) close_all(self);
  if (s.known.mine.is_new && s.known.mine.is_new->is_blank) s.founded = self->clock().now();
  const bool is_news = now.mine != s.known.mine;
  if (now.mine.configured != s.known.mine.configured) s.told.clear();
  s.known = std::move(now);
  list_all(self);
  if (is_news) introduce_to_all(self);
  std::vector<net::connection_id> removed;
  for (const auto& [connection, caller] : s.accepted) {
    if (was_removed(s.known, caller.said)) {
      removed.push_back(connection);
    } else if (caller.said.configured < s.known.settled) {
      name_members(self, connection);
    }
  }
  for (const net::connection_id connection : removed)
    refuse_removed(self, connection, s.accepted.at(connection).said);
  for (inbound& in : std::exchange(s.early, {}))
    on_inbound(self, in);
}

void check_callers(peers_self self, access_guard now) {
  auto& s = self->state;
  s.access = std::move(now);
  std::vector<std::pair<net::connection_id, absl::Status>> verdicts;
  verdicts.reserve(s.accepted.size());
  for (const auto& [connection, caller] : s.accepted)
    verdicts.emplace_back(connection, check_identity(s, connection, caller.said));
  for (const auto& [connection, verdict] : verdicts)
    if (!verdict.ok()) refuse(self, connection, verdict);
}

void turn_newcomer_away(peers_self self, const turn_away& t) {
  // That will pass, as a rule by itself.
  if (absl::IsUnavailable(t.why))
    return say(self, severity::warning, absl::StrCat(std::string(t.why.message()), "."));
  std::vector<net::connection_id> calls;
  for (const auto& [connection, caller] : self->state.accepted)
    if (caller.said.id == t.peer) calls.push_back(connection);
  const bool is_final = absl::IsAborted(t.why) || absl::IsAlreadyExists(t.why);
  for (const net::connection_id connection : calls)
    refuse(self, connection, t.why, is_final ? refusal_kind::removed : refusal_kind::plain);
}

void send_frames(peers_self self, snapshot_frames& out) {
  auto& s = self->state;
  const auto link = std::find_if(s.links.begin(), s.links.end(), [&](const auto& each) {
    return each.second.id == out.to && each.second.up;
  });
  if (link != s.links.end()) s.world.network->send(link->second.dialled, std::move(out.bytes));
}

void on_outbox(peers_self self, const outbox& out) {
  auto& s = self->state;
  // By connection: most often there is one message to each.
  absl::InlinedVector<std::pair<net::connection_id, std::string>, 8> writes;
  for (const auto& m : out.messages) {
    const auto link = std::find_if(s.links.begin(), s.links.end(), [&](const auto& each) {
      return each.second.id == m.to && each.second.up;
    });
    if (link == s.links.end()) {
      sometimes(probe::message_without_connection);
      continue;
    }
    const auto is_to = [&](const auto& write) {
      return write.first == link->second.dialled;
    };
    auto write = std::find_if(writes.begin(), writes.end(), is_to);
    if (write == writes.end()) write = writes.insert(write, {link->second.dialled, {}});
    net::append_raft_frame(write->second, m.body);
  }
  for (auto& [connection, bytes] : writes)
    s.world.network->send(connection, std::move(bytes));
}

}  // namespace

peers_state::~peers_state() {
  for (const auto& [connection, key] : by_dialled)
    world.network->close(connection);
  for (const auto& [connection, caller] : accepted)
    hang_up(connection);
}

peers_actor::behavior_type peers(
    peers_self self,
    const world& world,
    const replica_setup& setup,
    const close_connection& hang_up,
    const member_notes& notes) {
  auto& s = self->state;
  s.notes = notes;
  s.hang_up = hang_up;
  s.world = world;
  s.setup = setup;
  return {
      [=](const outbox& out) { on_outbox(self, out); },
      [=](inbound& in) { on_inbound(self, in); },
      [=](replica_refs& actors) {
        self->state.actors = std::move(actors);
        self->state.handler = std::make_unique<forwarding_handler<peers_actor>>(peers_actor{self});
      },
      [=](snapshot_frames& out) { send_frames(self, out); },
      [=](roster& now) { on_roster(self, now); },
      [=](access_guard& now) { check_callers(self, std::move(now)); },
      [=](const turn_away& t) { turn_newcomer_away(self, t); },
      [=](const redial_due& due) { on_due(self, due); },
      [=](const connection_opened& c) { on_opened(self, c.connection); },
      [=](const connection_closed& c) { on_closed(self, c); },
  };
}

}  // namespace atomix::actors
