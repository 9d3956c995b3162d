// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_reads.hpp"

#include "actors/base/parse.hpp"

#include "net/wire.pb.h"

#include <algorithm>

namespace atomix::actors {
namespace {

wire::ReadIndex read_index_message(std::uint64_t process, std::uint64_t id) {
  wire::ReadIndex message;
  message.set_process(process);
  message.set_id(id);
  return message;
}

void on_grant_of_leader(node_self self, node_id from, const wire::ReadIndex& said) {
  const auto& s = self->state;
  if (said.process() != s.parts.options.seed) return;
  const raft::entry_id granted{term_t{said.granted().term()}, index_t{said.granted().index()}};
  const raft::status now = s.core->view();
  // The granted entry is committed. In an idle cluster only the next heartbeat would say so.
  const bool is_news =
      from == now.leader && granted.term == now.state.term && granted.index > now.commit;
  if (is_news && s.core->holds(granted))
    step(self, raft::received{from, raft::heartbeat{granted.term, granted.index}});
  if (said.id() != 0) self->send(s.actors.gateway, read_granted{{{said.id(), granted.index}}});
}

}  // namespace

void request_read(node_self self, std::uint64_t id) {
  const auto& s = self->state;
  const node_id leader = s.core->view().leader;
  if (leader.is_none() || leader == s.parts.options.self)
    return id == 0 ? void() : step(self, raft::read{id});
  if (std::ranges::count(s.members->peers.peers_with(*s.core, feature_grants_reads), leader) != 0) {
    send_to_peer(
        self, leader, net::frame_type::read_index, read_index_message(s.parts.options.seed, id));
  }
}

void on_read_index(node_self self, const peer_said& in) {
  auto& s = self->state;
  const auto said = parse<wire::ReadIndex>(in.frame);
  if (!said) return;
  if (said->has_granted()) return on_grant_of_leader(self, in.from, *said);
  if (s.core->view().role != raft::role_name::leader) return;
  step(self, raft::read{s.reads.add({in.from, said->process(), said->id()})});
}

void pass_on_grants(node_self self, std::vector<raft::read_grant> grants) {
  auto& s = self->state;
  for (const raft::read_grant& grant : grants) {
    const auto asked = s.reads.take(grant.id);
    if (!asked) continue;
    wire::ReadIndex message = read_index_message(asked->process, asked->id);
    message.mutable_granted()->set_term(s.told.who_leads().term.value());
    message.mutable_granted()->set_index(grant.index.value());
    send_to_peer(self, asked->peer, net::frame_type::read_index, message);
  }
  std::erase_if(
      grants, [](const raft::read_grant& grant) { return peer_reads::is_of_peer(grant.id); });
  if (!grants.empty()) self->send(s.actors.gateway, read_granted{std::move(grants)});
}

}  // namespace atomix::actors
