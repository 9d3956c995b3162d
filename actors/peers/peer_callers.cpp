// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_callers.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/refusal.hpp"
#include "actors/peers/hello_check.hpp"
#include "actors/peers/peer_identity.hpp"
#include "actors/peers/peer_lists.hpp"
#include "actors/rules/replica_start.hpp"

#include "net/wire.pb.h"

#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

// A newcomer that is called by members of two clusters joins neither.
bool refuse_two_clusters(peers_self self, net::connection_id connection, const peer_hello& g) {
  auto& s = self->state;
  if (!s.known.mine.is_new || g.cluster.empty() || !g.is_certain) return false;
  const auto other = std::find_if(s.accepted.begin(), s.accepted.end(), [&](const auto& each) {
    const peer_hello& said = each.second.said;
    return said.is_certain && !said.cluster.empty() && said.cluster != g.cluster;
  });
  if (other == s.accepted.end()) return false;
  const absl::Status why = absl::FailedPreconditionError(absl::StrCat(
      escaped(g.name),
      " and ",
      escaped(other->second.said.name),
      " belong to two clusters, and ",
      s.setup.name,
      " cannot join both: correct its list of members"));
  refuse(self, other->first, why);
  refuse(self, connection, why);
  return true;
}

// A newcomer may come for the place of a member that is gone. Its connection tells so only if it is
// used: nothing else is sent on it.
void look_for_predecessors(peers_self self, const peer_hello& newcomer) {
  const auto& replaced =
      newcomer.is_new->replaces.empty() ? newcomer.name : newcomer.is_new->replaces;
  for (const auto& [connection, caller] : self->state.accepted) {
    if (caller.said.name == replaced && caller.said.id != newcomer.id)
      name_members(self, connection);
  }
}

// Two processes with copies of one data directory would vote twice. The one at the recorded address
// stays, else the first. If that one has only moved, its connection ends once it is used; if it
// answers again and again, the other is a copy for certain. False: this caller may stay.
bool refuse_copy(peers_self self, net::connection_id connection, const peer_hello& g) {
  auto& s = self->state;
  const auto first = std::find_if(s.accepted.begin(), s.accepted.end(), [&](const auto& each) {
    const peer_hello& said = each.second.said;
    return said.id == g.id && !said.address.empty() && said.address != g.address;
  });
  if (first == s.accepted.end() || g.address.empty()) return false;
  const auto why = [&](const std::string& original, const std::string& copy) {
    return absl::UnavailableError(absl::StrCat(
        escaped(g.name),
        " is still connected from ",
        escaped(original),
        ". If the server at ",
        escaped(copy),
        " has a copy of its data directory, stop that server"));
  };
  const auto is_recorded = [&](const known_member& m) {
    return m.id == g.id && m.address == g.address;
  };
  peer_caller& other = first->second;
  if (std::any_of(s.known.members.begin(), s.known.members.end(), is_recorded)) {
    refuse(self, first->first, why(g.address, other.said.address));
    return false;
  }
  constexpr unsigned answers_for_certain = 3;
  const bool is_certain = other.answers >= answers_for_certain;
  if (is_certain) other.answers = 0;
  other.is_asked = !is_certain;
  if (other.is_asked) name_self(self, first->first);
  refuse(
      self,
      connection,
      why(other.said.address, g.address),
      is_certain ? refusal_kind::copy : refusal_kind::plain);
  return true;
}

void stop_if_second_cluster(peers_self self, const wire::PeerHello& hello, const peer_hello& g) {
  const auto& s = self->state;
  const bool just_now = s.founded && self->clock().now() - *s.founded < std::chrono::minutes{1};
  if (!shows_second_cluster(s.known, s.setup.cluster, hello, g, just_now)) return;
  if (planted(bug::founds_although_forbidden)) return;
  const std::string other = escaped(g.cluster);
  stop_for_good(self, note::duplicate, other, second_cluster_text(s.setup.name, other, s.notes));
}

}  // namespace

void stop_for_good(peers_self self, note which, const std::string& value, const std::string& why) {
  auto& s = self->state;
  if (std::exchange(s.is_stopping, true)) return;
  s.notes.write_later(*s.world.disk, which, {value}, [node = s.actors.node, why](const auto&) {
    caf::anon_send(node, expelled{why});
  });
}

void on_caller_gone(peers_self self, net::connection_id connection) {
  auto& s = self->state;
  const node_id peer = s.accepted.at(connection).said.id;
  s.accepted.erase(connection);
  // An old connection of a node that has come back means nothing.
  if (is_connected_here(s, peer)) return sometimes(probe::old_peer_connection_ends);
  lost(self, {peer, true});
  forget_strangers(self);
}

void refuse(
    peers_self self, net::connection_id connection, const absl::Status& why, refusal_kind kind) {
  say(self, severity::warning, absl::StrCat("refused a node: ", std::string(why.message()), "."));
  self->state.world.network->send(connection, refusal_frame(why, kind));
  self->state.hang_up(connection);
  if (self->state.accepted.contains(connection)) on_caller_gone(self, connection);
}

void refuse_removed(peers_self self, net::connection_id connection, const peer_hello& g) {
  const std::string why = absl::StrCat(
      "node ", escaped(g.name), " was removed from the cluster of ", self->state.setup.name);
  refuse(self, connection, absl::FailedPreconditionError(why), refusal_kind::removed);
}

void on_hello(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::PeerHello hello;
  const auto bytes = f.payload.view();
  if (!hello.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return refuse(self, connection, absl::InvalidArgumentError("malformed hello"));
  peer_hello g = read_peer_hello(hello);
  if (auto ok = check_identity(s, connection, g); !ok.ok()) return refuse(self, connection, ok);
  // Its list of members to join names its own address.
  if (g.id == s.known.mine.id && g.address == s.known.mine.address) return;
  stop_if_second_cluster(self, hello, g);
  if (auto ok = check_greeting(s.known, s.setup.cluster, hello, g); !ok.ok())
    return refuse(self, connection, ok);
  if (was_removed(s.known, g)) return refuse_removed(self, connection, g);
  if (refuse_two_clusters(self, connection, g) || refuse_copy(self, connection, g)) return;
  const bool knows_us = hello.to() == 0 || node_id{hello.to()} == s.known.mine.id;
  const bool is_member = counts_as_member(s, connection, g);
  peer_caller& caller = s.accepted[connection];
  caller = {g, knows_us, is_member, false, caller.answers + (caller.is_asked ? 1 : 0)};
  if (!knows_us) name_self(self, connection);
  if (g.is_new || g.configured < s.known.settled) name_members(self, connection);
  if (g.is_new) look_for_predecessors(self, g);
  link_to_caller(self, g);
  self->send(s.actors.node, peer_greeted{std::move(g), knows_us});
}

}  // namespace atomix::actors
