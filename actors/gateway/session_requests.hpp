// SPDX-License-Identifier: Apache-2.0
/// \file What operators see of sessions, and how they close one.
///
/// Closing writes the entry with which the leader lets a session expire. All programs know that
/// entry, so it needs no feature. A plain close would free a lock while its holder still works.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Requires, for these two: the client is an administrator.
void list_sessions(gateway_self self, net::connection_id to, session_id after);
[[nodiscard]] absl::Status close_as_administrator(
    gateway_self self, const client_connection& client, session_id session);
/// The client of a session that an administrator has closed gives up what that holds.
void release_closed_session(gateway_self self, const client_connection& client, session_id session);

/// Logs and counts what has become of the session, and answers those who wait for it.
void record_end(gateway_self self, const gone_session& gone);
/// After a change of leadership.
void forget_faces(gateway_self self);

void add_labels(const gateway_state& s, query_answers& in);
void write_session(
    const gateway_state& s, const session_view& session, log_time now, wire::SessionInfo& out);

}  // namespace atomix::actors
