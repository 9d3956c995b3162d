// SPDX-License-Identifier: Apache-2.0
/// \file The states of a session as its user hears of them, up to its end, by its owner, by the
/// cluster, or by its own clock, and on to the next one.
#pragma once

#include "actors/session/session_state.hpp"

#include <cstdint>

namespace atomix::actors {

void publish_state(session_self self, session_state now);
/// Out of touch: tells the watchers if the session was connected.
void suspend(session_self self);
[[nodiscard]] bool is_over(const session_actor_state& s);
/// Fails what is pending, tells the watchers, ends the actor.
void end(session_self self, session_state how);
/// The cluster has given the session up, or soon will. Unless its owner closes it, or wants no
/// other, the next one is opened.
void expire(session_self self);
/// Expires a session of which the cluster has not confirmed for so long that it may give it away
/// soon; true if it did. The client's clock started earlier than the cluster's and stops a tenth of
/// the timeout sooner: no one else gets what this session holds before its user has heard of the
/// end.
bool end_if_overdue(session_self self, std::uint64_t now);

}  // namespace atomix::actors
