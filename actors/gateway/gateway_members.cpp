// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_members.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/gateway/gateway_access.hpp"
#include "actors/rules/peer_hello.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {

void introduce(gateway_self self, net::connection_id connection) {
  const auto& s = self->state;
  wire::ServerHello hello;
  hello.set_cluster(s.setup.cluster);
  hello.set_cluster_uuid(s.known.cluster);
  hello.set_id(s.self_id.value());
  hello.mutable_leadership()->set_term(s.lead.term.value());
  hello.mutable_leadership()->set_leader(s.lead.leader.value());
  for (const known_member& m : s.known.members) {
    if (m.id.is_none()) continue;  // clients keep what others have told them
    auto* member = hello.add_members();
    member->set_id(m.id.value());
    member->set_name(m.name);
    member->set_address(m.address);
  }
  std::string out;
  net::append_frame(out, net::frame_type::server_hello, hello.SerializeAsString());
  s.world.network->send(connection, std::move(out));
}

void transfer_leadership(
    gateway_self self, net::connection_id connection, const wire::TransferLeadership& r) {
  if (!may_administer(self, connection)) return;
  auto& s = self->state;
  const auto answer = [me = gateway_actor{self}, connection](const absl::Status& outcome) {
    caf::anon_send(me, handed_over{connection, outcome});
  };
  const auto& members = s.known.members;
  const auto to = std::find_if(
      members.begin(), members.end(), [&](const known_member& m) { return m.name == r.to(); });
  if (!r.to().empty() && to == members.end()) {
    const auto names = absl::StrJoin(
        members, ", ", [](std::string* out, const known_member& m) { out->append(m.name); });
    return answer(absl::NotFoundError(
        absl::StrCat("there is no member '", escaped(r.to()), "'; there are ", names)));
  }
  self->send(s.actors.node, hand_over{to == members.end() ? node_id{} : to->id, answer});
}

void remove_member(gateway_self self, net::connection_id connection, const wire::RemoveMember& r) {
  if (!may_administer(self, connection)) return;
  const auto answer = [me = gateway_actor{self}, connection](const absl::Status& outcome) {
    caf::anon_send(me, member_removed{connection, outcome});
  };
  self->send(self->state.actors.node, removal{r.name(), answer});
}

void send_snapshot(
    gateway_self self, net::connection_id connection, const wire::SnapshotRequest& r) {
  if (!may_administer(self, connection)) return;
  const auto& s = self->state;
  // Who has just started does not know yet: its applier will, once it has come that far.
  if (s.known.features.contains(feature_snapshots) || s.known.settled.is_none()) {
    part_wanted what = wanted_by({node_id{r.client()}, connection}, r);
    what.remote = s.clients.at(connection).remote;
    return self->send(s.actors.snapshots, std::move(what));
  }
  respond(self, connection)
      .mutable_snapshot()
      ->set_error("some members run older programs that cannot read snapshots: upgrade them first");
}

void answer_transfer(gateway_self self, const handed_over& h) {
  if (!self->state.clients.contains(h.asked_by)) return;
  auto* reply = respond(self, h.asked_by).mutable_leadership_transferred();
  reply->set_code(static_cast<std::uint32_t>(h.outcome.code()));
  reply->set_error(std::string(h.outcome.message()));
  for (const known_member& m : self->state.known.members)
    if (m.id == self->state.lead.leader) reply->set_leader(m.name);
}

void answer_removal(gateway_self self, const member_removed& r) {
  if (!self->state.clients.contains(r.asked_by)) return;
  auto* reply = respond(self, r.asked_by).mutable_member_removed();
  reply->set_code(static_cast<std::uint32_t>(r.outcome.code()));
  reply->set_error(std::string(r.outcome.message()));
}

// Clients that stay for years outlive the servers that they were started with.
void on_roster(gateway_self self, roster now) {
  auto& s = self->state;
  const bool is_news = now.members != s.known.members || now.cluster != s.known.cluster;
  s.self_id = now.mine.id;
  s.known = std::move(now);
  for (const auto& [connection, client] : s.clients)
    if (is_news && client.greeted) introduce(self, connection);
}

}  // namespace atomix::actors
