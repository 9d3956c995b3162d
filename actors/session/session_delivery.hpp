// SPDX-License-Identifier: Apache-2.0
/// \file Hands answers and events of a session to its user, in the order of the log.
#pragma once

#include "actors/session/session_state.hpp"

namespace atomix::actors {

/// Calls completions and listeners for everything whose turn has come.
void deliver(live_session& live, session_mailbox& mailbox);
/// Notes which events are taken once the callbacks that they brought about have run.
void note_taken(session_delivery& delivered, const std::shared_ptr<callback_queue>& callbacks);

}  // namespace atomix::actors
