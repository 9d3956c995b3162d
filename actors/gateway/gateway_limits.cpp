// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/gateway_limits.hpp"

#include "actors/base/refusal.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::actors {

void refuse_client(gateway_self self, net::connection_id connection, const absl::Status& why) {
  auto& s = self->state;
  s.world.log(
      severity::warning,
      absl::StrCat(
          "refused client ", s.clients[connection].remote, ": ", std::string(why.message()), "."));
  s.world.network->send(connection, refusal_frame(why));
  s.hang_up(connection);
  forget(self, connection);
}

bool within(gateway_self self, net::connection_id connection, bool fits, const std::string& what) {
  if (!fits) {
    refuse_client(
        self,
        connection,
        absl::ResourceExhaustedError(absl::StrCat("too much at once on one connection: ", what)));
  }
  return fits;
}

bool within_size(
    gateway_self self, net::connection_id connection, std::size_t size, std::size_t size_max) {
  if (size <= size_max) return true;
  refuse_client(
      self,
      connection,
      absl::InvalidArgumentError(
          absl::StrCat("a request of ", size, " bytes exceeds the limit of ", size_max)));
  return false;
}

std::vector<queue_level> queues_of(const gateway_state& s) {
  const connection_limits& limits = s.setup.connection;
  queue_level commands{"session_commands", limits.calls_max};
  queue_level command_bytes{"session_command_bytes", limits.bytes_max};
  queue_level keep_alives{"session_keep_alives", keep_alives_max};
  for (const auto& [session, a] : s.sessions) {
    commands.note(a.sizes.size());
    command_bytes.note(a.bytes);
    keep_alives.note(a.keep_alives);
  }
  queue_level queries{"connection_queries", limits.calls_max};
  queue_level query_bytes{"connection_query_bytes", limits.bytes_max};
  queue_level sessions{"connection_sessions", sessions_max};
  queue_level openings{"connection_openings", openings_max};
  queue_level statuses{"connection_status_requests", statuses_max};
  for (const auto& [connection, c] : s.clients) {
    queries.note(c.queries.size());
    query_bytes.note(c.query_bytes);
    sessions.note(c.sessions.size());
    openings.note(c.openings);
    statuses.note(c.statuses);
  }
  return {commands, command_bytes, keep_alives, queries, query_bytes, sessions, openings, statuses};
}

}  // namespace atomix::actors
