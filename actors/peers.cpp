// SPDX-License-Identifier: Apache-2.0
#include "actors/peers.hpp"

#include "actors/greeting_check.hpp"
#include "actors/peer_identity.hpp"
#include "actors/peer_links.hpp"
#include "actors/peer_lists.hpp"
#include "actors/replica_start.hpp"
#include "actors/shown_text.hpp"

#include "net/wire.pb.h"
#include "net/wire_codec.hpp"

#include "raft/base/planted.hpp"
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

void on_caller_gone(peers_self self, net::connection_id connection) {
  auto& s = self->state;
  const node_id peer = s.accepted.at(connection).said.id;
  s.accepted.erase(connection);
  // An old connection of a node that has come back means nothing.
  if (is_connected_here(s, peer)) return sometimes(probe::old_peer_connection_ends);
  lost(self, {peer, true});
  forget_strangers(self);
}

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

void refuse(
    peers_self self, net::connection_id connection, const absl::Status& why, bool removed = false) {
  say(self, severity::warning, absl::StrCat("refused a node: ", std::string(why.message()), "."));
  self->state.outside.network->send(connection, refusal_frame(why, removed));
  self->state.hang_up(connection);
  if (self->state.accepted.contains(connection)) on_caller_gone(self, connection);
}

void refuse_removed(peers_self self, net::connection_id connection, const greeting& g) {
  const std::string why = absl::StrCat(
      "node ", shown(g.name), " was removed from the cluster of ", self->state.setup.name);
  refuse(self, connection, absl::FailedPreconditionError(why), true);
}

// A newcomer that is called by members of two clusters joins neither.
bool refuse_two_clusters(peers_self self, net::connection_id connection, const greeting& g) {
  auto& s = self->state;
  if (!s.known.mine.is_new || g.cluster.empty() || !g.is_certain) return false;
  const auto other = std::find_if(s.accepted.begin(), s.accepted.end(), [&](const auto& each) {
    const greeting& said = each.second.said;
    return said.is_certain && !said.cluster.empty() && said.cluster != g.cluster;
  });
  if (other == s.accepted.end()) return false;
  const absl::Status why = absl::FailedPreconditionError(absl::StrCat(
      shown(g.name),
      " and ",
      shown(other->second.said.name),
      " belong to two clusters, and ",
      s.setup.name,
      " cannot join both: correct its list of members"));
  refuse(self, other->first, why);
  refuse(self, connection, why);
  return true;
}

// A newcomer may come for the place of a member that is gone. Its connection tells so only if it is
// used: nothing else is sent on it.
void look_for_predecessors(peers_self self, const greeting& newcomer) {
  const auto& replaced =
      newcomer.is_new->replaces.empty() ? newcomer.name : newcomer.is_new->replaces;
  for (const auto& [connection, caller] : self->state.accepted) {
    if (caller.said.name == replaced && caller.said.id != newcomer.id)
      name_members(self, connection);
  }
}

// Two processes with copies of one data directory would vote twice. If the first one has only
// moved, its connection ends once it is used.
bool refuse_copy(peers_self self, net::connection_id connection, const greeting& g) {
  auto& s = self->state;
  const auto first = std::find_if(s.accepted.begin(), s.accepted.end(), [&](const auto& each) {
    const greeting& said = each.second.said;
    return said.id == g.id && !said.address.empty() && said.address != g.address;
  });
  if (first == s.accepted.end() || g.address.empty()) return false;
  name_self(self, first->first);
  const std::string why = absl::StrCat(
      shown(g.name),
      " is still connected from ",
      shown(first->second.said.address),
      ". If the server at ",
      shown(g.address),
      " has a copy of its data directory, stop that server");
  refuse(self, connection, absl::UnavailableError(why));
  return true;
}

// The note keeps it from serving clients again after each restart.
void stop_second_cluster(peers_self self, const greeting& g) {
  auto& s = self->state;
  if (std::exchange(s.is_duplicate, true)) return;
  const std::string other = shown(g.cluster);
  s.notes.write_later(
      *s.outside.disk,
      note::duplicate,
      {other},
      [node = s.others.node, why = second_cluster_text(s.setup.name, other, s.notes)](const auto&) {
        caf::anon_send(node, expelled{why});
      });
}

void on_hello(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::PeerHello hello;
  const auto bytes = f.payload.view();
  if (!hello.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return refuse(self, connection, absl::InvalidArgumentError("malformed hello"));
  greeting g = read_greeting(hello);
  if (auto ok = check_identity(s, connection, g); !ok.ok()) return refuse(self, connection, ok);
  if (shows_second_cluster(s.known, s.setup.cluster, hello, g)
      && !planted(bug::founds_although_forbidden))
    stop_second_cluster(self, g);
  if (auto ok = check_greeting(s.known, s.setup.cluster, hello, g); !ok.ok())
    return refuse(self, connection, ok);
  if (was_removed(s.known, g)) return refuse_removed(self, connection, g);
  if (refuse_two_clusters(self, connection, g) || refuse_copy(self, connection, g)) return;
  const bool knows_us = hello.to() == 0 || node_id{hello.to()} == s.known.mine.id;
  s.accepted[connection] = {g, knows_us, counts_as_member(s, connection, g)};
  if (!knows_us) name_self(self, connection);
  if (g.is_new || g.configured < s.known.settled) name_members(self, connection);
  if (g.is_new) look_for_predecessors(self, g);
  link_to_caller(self, g);
  self->send(s.others.node, peer_greeted{std::move(g), knows_us});
}

void on_refusal(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::Refusal refusal;
  const auto bytes = f.payload.view();
  const auto i = s.by_dialled.find(connection);
  if (i == s.by_dialled.end()) return;
  if (!refusal.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  const std::string why = shown(refusal.message(), sentence_bytes_max);
  const bool has_used_name =
      refusal.code() == static_cast<unsigned>(absl::StatusCode::kAlreadyExists);
  if (refusal.removed())
    return self->send(s.others.node, has_used_name ? expelled{why} : expelled{});
  auto& link = s.links.at(i->second);
  link.pause.lengthen();  // it will not change its mind soon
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
      self->send(s.others.snapshots, snapshot_said{caller->second.said.id, f});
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
  self->send(s.others.node, std::move(batch));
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
  for (const net::connection_id connection : calls)
    refuse(self, connection, t.why, absl::IsAborted(t.why) || absl::IsAlreadyExists(t.why));
}

void send_frames(peers_self self, snapshot_frames& out) {
  auto& s = self->state;
  const auto link = std::find_if(s.links.begin(), s.links.end(), [&](const auto& each) {
    return each.second.id == out.to && each.second.up;
  });
  if (link != s.links.end()) s.outside.network->send(link->second.dialled, std::move(out.bytes));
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
    s.outside.network->send(connection, std::move(bytes));
}

}  // namespace

std::string refusal_frame(const absl::Status& why, bool removed) {
  wire::Refusal refusal;
  refusal.set_removed(removed);
  refusal.set_code(static_cast<std::uint32_t>(why.code()));
  refusal.set_message(std::string(why.message()));
  std::string bytes;
  net::append_frame(bytes, net::frame_type::refusal, refusal.SerializeAsString());
  return bytes;
}

peers_state::~peers_state() {
  for (const auto& [connection, key] : by_dialled)
    outside.network->close(connection);
  for (const auto& [connection, caller] : accepted)
    hang_up(connection);
}

peers_actor::behavior_type peers(
    peers_self self,
    const world& outside,
    const replica_setup& setup,
    const closing& hang_up,
    const member_notes& notes) {
  auto& s = self->state;
  s.notes = notes;
  s.hang_up = hang_up;
  s.outside = outside;
  s.setup = setup;
  return {
      [=](const outbox& out) { on_outbox(self, out); },
      [=](inbound& in) { on_inbound(self, in); },
      [=](colleagues& others) {
        self->state.others = std::move(others);
        self->state.handler = std::make_unique<peer_handler>(peers_actor{self});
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
