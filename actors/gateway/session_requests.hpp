// SPDX-License-Identifier: Apache-2.0
/// \file What operators see of sessions, and how they close one.
///
/// Closing writes the entry with which the leader lets a session expire. All programs know that
/// entry, so it needs no feature. A plain close would free a lock while its holder still works.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// These two require that the client is an administrator.
void list_sessions(gateway_self self, net::connection_id to, session_id after);
[[nodiscard]] absl::Status close_as_administrator(
    gateway_self self, const client_connection& client, session_id session);
/// Handles the request by which a client gives up a session that an administrator has closed. That
/// frees what the session holds.
void release_closed_session(gateway_self self, const client_connection& client, session_id session);

/// Logs and counts the end of a session, and answers the requests that wait for it.
void record_end(gateway_self self, const gone_session& gone);
/// Forgets the clients of all sessions. Call it after a change of leadership.
void forget_faces(gateway_self self);

void add_labels(const gateway_state& s, query_answers& in);
void write_session(
    const gateway_state& s, const session_view& session, log_time now, wire::SessionInfo& out);

}  // namespace atomix::actors
