// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway_status.hpp"

#include "actors/version.hpp"

#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

void fill(
    gateway_self self,
    wire::StatusReply& out,
    const node_view& node,
    const applier_view& applier,
    const snapshot_view& snapshot) {
  const auto& s = self->state;
  const raft::status& raft = node.status;
  out.set_cluster(s.setup.cluster);
  out.set_id(s.self_id.value());
  out.set_name(s.setup.name);
  out.set_role(std::string(raft::to_string(raft.role)));
  out.set_term(raft.state.term.value());
  out.set_leader(raft.leader.value());
  out.set_commit(raft.commit.value());
  out.set_last(raft.last.index.value());
  out.set_log_time_ms(raft.now.value());
  out.set_version(version);
  out.set_applied(applier.applied.value());
  out.set_sessions(applier.sessions);
  out.set_resources(applier.resources);
  out.set_log_bytes(snapshot.log_bytes);
  out.set_snapshot(snapshot.newest.index.value());
  out.set_snapshot_bytes(snapshot.bytes);
  out.set_snapshot_in_progress(snapshot.is_busy);
  for (const known_member& m : s.known.members) {
    auto* member = out.add_members();
    member->set_id(m.id.value());
    member->set_name(m.name);
    member->set_address(m.address);
    member->set_learns(!m.votes);
    const auto i = node.peers.find(m.id);
    if (i == node.peers.end()) continue;
    member->set_match(i->second.match.value());
    member->set_active(i->second.active);
  }
}

void tell_all(
    gateway_self self,
    const std::vector<net::connection_id>& askers,
    const node_view& node,
    const applier_view& applier,
    const snapshot_view& snapshot) {
  wire::StatusReply reply;
  fill(self, reply, node, applier, snapshot);
  for (const auto connection : askers) {
    const auto i = self->state.clients.find(connection);
    if (i == self->state.clients.end()) continue;
    --i->second.statuses;
    *respond(self, connection).mutable_status() = reply;
  }
}

void look(gateway_self self);

// A replica that stops leaves its clients too: no answer, but the end of the connection.
void ignore(const caf::error& /*why*/) {}

// Asks the rest of its colleagues.
void look_further(
    gateway_self self, const std::vector<net::connection_id>& askers, const node_view& node) {
  const auto answer = [=](const applier_view& applier, const snapshot_view& snapshot) {
    tell_all(self, askers, node, applier, snapshot);
    end_message(self);
    look(self);
  };
  const auto ask_keeper = [=](const applier_view& applier) {
    self->request(self->state.others.snapshots, caf::infinite, view_request{})
        .then([=](const snapshot_view& snapshot) { answer(applier, snapshot); }, ignore);
  };
  self->request(self->state.others.applier, caf::infinite, view_request{}).then(ask_keeper, ignore);
}

// Asks once for all who are waiting. Those who come meanwhile wait for the next time: what they
// know already may be newer than this answer.
void look(gateway_self self) {
  auto& s = self->state;
  s.looks_for_status = !s.status_askers.empty();
  if (!s.looks_for_status) return;
  self->request(s.others.node, caf::infinite, view_request{})
      .then(
          [self, askers = std::exchange(s.status_askers, {})](const node_view& node) {
            look_further(self, askers, node);
          },
          ignore);
}

}  // namespace

void answer_status(gateway_self self, net::connection_id connection) {
  self->state.status_askers.push_back(connection);
  if (!self->state.looks_for_status) look(self);
}

}  // namespace atomix::actors
