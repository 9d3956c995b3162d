// SPDX-License-Identifier: Apache-2.0
/// \file When the leader proposes the commands of a session. A session has at most 50 ms of work in
/// the log that is not applied yet, so its slow commands do not hold up others for long. Commands
/// that add data wait while members make room, and are refused if there is none.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

/// Proposes as many of the session's waiting commands as may go now.
void propose_waiting(gateway_self self, session_id session, attachment& a);
void on_room(gateway_self self, const member_room& report);
/// Why the leader refuses all commands that add data; empty if it does not.
[[nodiscard]] std::string why_data_is_refused(const gateway_state& s);

}  // namespace atomix::actors
