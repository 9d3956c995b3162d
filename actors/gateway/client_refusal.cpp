// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/client_refusal.hpp"

#include "actors/base/refusal.hpp"
#include "actors/gateway/command_flow.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::actors {
namespace {

void forget_client(gateway_self self, net::connection_id connection) {
  auto& s = self->state;
  // A reply that was held will not come again to trigger the next proposal.
  for (const session_id session : s.sessions.disconnect(connection))
    propose_waiting(self, session, *s.sessions.find(session));
  s.openings.disconnect(connection);
  s.reads.disconnect(connection);
  s.responses.disconnect(connection);
  s.clients.erase(connection);
  if (s.actors.applier) self->send(s.actors.applier, asker_gone{connection});
  if (s.actors.snapshots) self->send(s.actors.snapshots, asker_gone{connection});
}

}  // namespace

void refuse_client(gateway_self self, net::connection_id connection, const absl::Status& why) {
  const auto& s = self->state;
  const std::string& remote = s.clients.at(connection).remote;
  s.world.log(severity::warning, absl::StrCat("refused client ", remote, ": ", why.message(), "."));
  s.world.network->send(connection, refusal_frame(why));
  s.close(connection);
  forget_client(self, connection);
}

void on_client_closed(gateway_self self, const connection_closed& c) {
  const auto& s = self->state;
  const auto i = s.clients.find(c.connection);
  if (i == s.clients.end()) return;
  // An ordinary disconnect is not logged.
  if (!absl::IsUnavailable(c.why)) {
    s.world.log(
        severity::warning, absl::StrCat("client ", i->second.remote, ": ", c.why.message()));
  }
  forget_client(self, c.connection);
}

}  // namespace atomix::actors
