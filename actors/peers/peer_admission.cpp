// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_admission.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/parse.hpp"
#include "actors/peers/hello_check.hpp"
#include "actors/peers/peer_identity.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/replica_start.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

bool counts_as_member(
    const peers_state& s, net::connection_id connection, const peer_hello& hello) {
  const auto is_in = [&](const auto& members) {
    return std::ranges::any_of(members, [&](const auto& m) { return m.name == hello.name; });
  };
  if (is_in(s.roster.members)) return true;
  // This member's log may be too old to name the caller. Other lists never admit a newcomer.
  const peer_caller* const earlier = s.callers.find(connection);
  const bool was_one = earlier != nullptr && earlier->is_member;
  return !hello.is_new && (was_one || is_in(s.links.reported_members()) || is_in(s.setup.members));
}

absl::Status check_identity(
    const peers_state& s, net::connection_id connection, const peer_hello& hello) {
  const auto principal = certified_name(s.setup, *s.world.network, connection);
  if (!principal) return absl::OkStatus();
  const bool is_shared = is_shared_name(s.setup, *principal);
  absl::Status ok = is_shared ? absl::OkStatus() : check_caller_name(*principal, hello, s.roster);
  if (ok.ok())
    ok = check_caller_certificate(s.setup, *s.world.network, connection, hello, s.roster);
  // With the shared certificate, a caller could greet as any member anyway.
  if (!ok.ok() || is_shared) return ok;
  if (was_removed(s.roster, hello)) return absl::OkStatus();  // it is refused with that reason
  if (counts_as_member(s, connection, hello)) return absl::OkStatus();
  return check_non_member(hello, s.access, s.setup.name);
}

// Tells a caller which node it has reached. An empty list of members asks it to repeat its hello.
void answer_caller(
    const peers_state& s, net::connection_id caller, const std::vector<known_member>& members) {
  wire::ServerHello hello;
  hello.set_id(s.roster.mine.id.value());
  for (const known_member& m : members) {
    wire::Member& member = *hello.add_members();
    member.set_id(m.id.value());
    member.set_name(m.name);
    member.set_address(m.address);
  }
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::server_hello, hello);
  s.world.network->send(caller, std::move(bytes));
}

void confirm_hello(const peers_state& s, net::connection_id caller) {
  wire::ServerHello hello;
  hello.set_id(s.roster.mine.id.value());
  hello.set_only_confirms(true);
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::server_hello, hello);
  s.world.network->send(caller, std::move(bytes));
}

// A newcomer knows only one member, and must find the leader. A member that was away may not know
// the leader, and the leader may not know its new address.
void report_members(const peers_state& s, net::connection_id caller) {
  if (!format_1::is_in_use(s.roster.mine)) answer_caller(s, caller, s.roster.members);
}

// A newcomer may replace a member that is gone. A dead connection is noticed only when it is used,
// and nothing else is sent to callers.
void probe_predecessors(const peers_state& s, const peer_hello& hello) {
  const auto& replaced = hello.is_new->replaces.empty() ? hello.name : hello.is_new->replaces;
  for (const net::connection_id connection : s.callers.connections()) {
    const peer_hello& other = s.callers.find(connection)->hello;
    if (other.name == replaced && other.id != hello.id) report_members(s, connection);
  }
}

void stop_if_second_cluster(peers_self self, const wire::PeerHello& raw, const peer_hello& hello) {
  const auto& s = self->state;
  const bool just_now =
      s.last_blank && self->clock().now() - *s.last_blank < std::chrono::minutes{1};
  if (!shows_second_cluster(s.roster, s.setup.cluster, raw, hello, just_now)) return;
  if (planted(bug::founds_although_forbidden)) return;
  const std::string uuid = escaped(hello.cluster);
  stop_permanently(self, note::duplicate, uuid, second_cluster_text(s.setup.name, uuid, s.notes));
}

void refuse_removed(peers_self self, net::connection_id connection, const peer_hello& hello) {
  const std::string why = absl::StrCat(
      "node ", escaped(hello.name), " was removed from the cluster of ", self->state.setup.name);
  refuse_caller(self, connection, absl::FailedPreconditionError(why), refusal_kind::removed);
}

void accept_caller(
    peers_self self, net::connection_id connection, peer_hello hello, const wire::PeerHello& raw) {
  auto& s = self->state;
  const node_id to{raw.to()};
  const bool knows_us = to.is_none() || to == s.roster.mine.id;
  const bool is_member = counts_as_member(s, connection, hello);
  // A founder that goes on waiting may have missed the hello that tells it of the new cluster.
  const bool still_waits = hello.is_new && s.callers.find(connection) != nullptr;
  if (still_waits && !s.roster.mine.is_new) s.links.send_hellos();
  s.callers.accept(connection, {hello, knows_us, is_member});
  confirm_hello(s, connection);
  if (!knows_us) answer_caller(s, connection, {});
  if (hello.is_new || has_older_members(s.roster, hello)) report_members(s, connection);
  if (hello.is_new) probe_predecessors(s, hello);
  s.links.add_caller(hello, self->clock().now());
  if (raw.hears_nothing()) s.links.dial_again(hello.id, redial_cause::request, self->clock().now());
  self->send(s.actors.node, peer_greeted{std::move(hello), knows_us});
}

}  // namespace

void on_hello(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  const auto raw = parse<wire::PeerHello>(f);
  if (!raw) return refuse_caller(self, connection, absl::InvalidArgumentError("malformed hello"));
  if (auto ok = check_alias(s.roster, s.setup.cluster_alias, *raw); !ok.ok())
    return refuse_caller(self, connection, ok);
  peer_hello hello = read_peer_hello(*raw);
  if (auto ok = check_identity(s, connection, hello); !ok.ok()) {
    // With TLS, a server that joins and this member accept each other only once it leads.
    if (absl::IsUnavailable(ok) && hello.is_new && hello.is_new->joins)
      note_agreement(self, hello.id);
    return refuse_caller(self, connection, ok);
  }
  // This member has dialled itself. It closes the connection when it gets the answer.
  if (hello.id == s.roster.mine.id && hello.address == s.roster.mine.address)
    return confirm_hello(s, connection);
  if (auto ok = check_restore(s.roster, s.setup.cluster, *raw); !ok.ok())
    return refuse_caller(self, connection, ok, refusal_kind::second_restore);
  stop_if_second_cluster(self, *raw, hello);
  if (auto ok = check_hello(s.roster, s.setup.cluster, *raw, hello); !ok.ok())
    return refuse_caller(self, connection, ok);
  if (was_removed(s.roster, hello)) return refuse_removed(self, connection, hello);
  const caller_conflict conflict = s.callers.resolve(hello, s.roster);
  if (!conflict.ask.is_none()) answer_caller(s, conflict.ask, {});
  if (!conflict.evict.is_none()) refuse_caller(self, conflict.evict, conflict.why);
  if (conflict.refuse) return refuse_caller(self, connection, conflict.why, *conflict.refuse);
  accept_caller(self, connection, std::move(hello), *raw);
}

void on_caller_gone(peers_self self, net::connection_id connection) {
  auto& s = self->state;
  const node_id peer = s.callers.remove(connection);
  if (s.callers.is_connected(peer)) return sometimes(probe::old_peer_connection_ends);
  if (!peer.is_none()) self->send(s.actors.node, peer_down{peer, true});
  s.links.remove_unused();
}

void refuse_caller(
    peers_self self, net::connection_id connection, const absl::Status& why, refusal_kind kind) {
  const auto& s = self->state;
  s.world.log(severity::warning, absl::StrCat("refused a node: ", why.message(), "."));
  if (kind == refusal_kind::plain && !s.roster.mine.is_new) kind = refusal_kind::from_member;
  s.world.network->send(connection, refusal_frame(why, kind));
  s.close_caller(connection);
  if (s.callers.find(connection) != nullptr) on_caller_gone(self, connection);
}

void recheck_membership(peers_self self) {
  const auto& s = self->state;
  std::vector<net::connection_id> removed;
  for (const net::connection_id connection : s.callers.connections()) {
    const peer_hello& hello = s.callers.find(connection)->hello;
    if (was_removed(s.roster, hello)) {
      removed.push_back(connection);
    } else if (has_older_members(s.roster, hello)) {
      report_members(s, connection);
    }
  }
  for (const net::connection_id connection : removed)
    refuse_removed(self, connection, s.callers.find(connection)->hello);
}

void recheck_identities(peers_self self) {
  const auto& s = self->state;
  for (const net::connection_id connection : s.callers.connections()) {
    if (auto ok = check_identity(s, connection, s.callers.find(connection)->hello); !ok.ok())
      refuse_caller(self, connection, ok);
  }
}

void note_agreement(peers_self self, node_id server) {
  auto& s = self->state;
  if (!s.roster.asks_list || s.is_stopping) return;
  s.agreeing.insert(server);
  // A list names this member. Of the addresses to join, only an answer shows which leads to it.
  const bool has_list = s.setup.members.size() > 1;
  if (has_list) s.agreeing.insert(s.roster.mine.id);
  const std::size_t asked = has_list ? s.setup.members.size() : s.setup.join.size();
  if (s.agreeing.size() > asked / 2) self->send(s.actors.node, list_agrees{});
}

void stop_permanently(
    peers_self self, note which, const std::string& value, const std::string& why) {
  auto& s = self->state;
  if (std::exchange(s.is_stopping, true)) return;
  s.notes.write_later(*s.world.disk, which, {value}, [node = s.actors.node, why](const auto&) {
    caf::anon_send(node, expelled{why});
  });
}

}  // namespace atomix::actors
