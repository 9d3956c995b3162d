// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_state.hpp"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <utility>

namespace atomix::actors {

gateway_state::~gateway_state() {
  for (const auto& [id, client] : clients)
    close(id);
}

net::response_writer& responses_to(gateway_self self, net::connection_id to) {
  self->state.this_turn.gather();
  return self->state.responses.to(to);
}

wire::Response& respond(gateway_self self, net::connection_id to) {
  return responses_to(self, to).add();
}

wire::Response& respond_ahead(gateway_self self, net::connection_id to) {
  self->state.this_turn.gather();
  return self->state.responses.ahead(to).add();
}

void propose(gateway_self self, std::string&& entry) {
  propose(self, shared_bytes{std::move(entry)});
}

void propose(gateway_self self, shared_bytes entry) {
  self->state.this_turn.gather();
  self->state.proposal.commands.push_back(std::move(entry));
}

void await_features(gateway_self self, std::set<std::string> wanted, feature_gate::retry again) {
  flush(self);  // earlier commands are applied without these features
  if (!wanted.empty()) self->send(self->state.actors.node, features_wanted{std::move(wanted)});
  self->state.features.hold(std::move(again));
}

void end_message(gateway_self self) {
  self->state.this_turn.handled<turn_ends, gateway_actor>(self, [=] { flush(self); });
}

void flush(gateway_self self) {
  auto& s = self->state;
  if (const std::size_t count = s.proposal.commands.size(); count > 0) {
    fault_point("gateway.before_proposal");
    if (count > 1) sometimes(probe::commands_proposed_together);
    self->send(s.actors.node, std::exchange(s.proposal, {}));
  }
  const std::optional<std::uint64_t> read = s.reads.start_read(
      s.now_ms, s.reads.awaits_index() ? self->clock().now() : read_queue::time_point{});
  if (read && planted(bug::leadership_checked_early)) {
    self->send(s.actors.applier, query_orders{index_t{}, *s.reads.finish_read(*read)});
  } else if (read) {
    self->send(s.actors.node, read_request{*read});
  }
  s.world.traffic->to_clients += s.responses.send(s.now_ms);
}

bool is_of_member(
    const gateway_state& s, net::connection_id connection, const std::string& principal) {
  return std::ranges::any_of(s.roster.members, [&](const known_member& m) {
    if (principal.empty() || (principal != m.name && principal != s.setup.shared_name))
      return false;
    const auto address = net::parse_address(m.address);
    return address.ok() && s.world.network->member_defects(connection, address->host).empty();
  });
}

// With rules or required TLS, the client needs a member's certificate, with which it could read all
// data anyway. That of its relay does not count.
bool may_name_callers(const gateway_state& s, const client_connection& client) {
  if (!s.access.guard().rules.are_on() && s.setup.tls != tls_mode::require) return true;
  if (!client.is_member)
    client.is_member = !client.relay && is_of_member(s, client.id, client.principal);
  return *client.is_member;
}

}  // namespace atomix::actors
