// SPDX-License-Identifier: Apache-2.0
/// \file The actor of a session, which gives messages and the time to `session_lifecycle`.
#pragma once

#include "actors/base/connection.hpp"
#include "actors/base/message_type.hpp"
#include "actors/base/world.hpp"
#include "actors/session/direct/direct_port.hpp"
#include "actors/session/session_mailbox.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace atomix::actors {

struct calls_due {};
struct session_tick {
  std::uint64_t alarm = 0;
};
struct session_close {
  bool expires = false;
};
struct events_handled {};
struct session_timer {
  std::uint64_t delay_ms = 0;
  std::function<void()> then;
};

}  // namespace atomix::actors

ATOMIX_MESSAGE(calls_due)
ATOMIX_MESSAGE(session_tick)
ATOMIX_MESSAGE(session_close)
ATOMIX_MESSAGE(events_handled)
ATOMIX_MESSAGE(session_timer)

namespace atomix::actors {

class member_reads;

using session_actor = caf::typed_actor<
    caf::reacts_to<connection_opened>,
    caf::reacts_to<inbound>,
    caf::reacts_to<connection_closed>,
    caf::reacts_to<calls_due>,
    caf::reacts_to<session_tick>,
    caf::reacts_to<session_close>,
    caf::reacts_to<events_handled>,
    caf::reacts_to<session_timer>,
    caf::reacts_to<send_request>,
    caf::reacts_to<serve_requests>,
    caf::reacts_to<open_port>>;

/// Points to null unless the actor is alive. Guarded by `session_options::turn_lock`.
using shared_reads = std::shared_ptr<member_reads*>;

/// Sends `message` to the session's actor. Returns false if the actor is gone.
template <class Message>
bool send_to_session(const caf::weak_actor_ptr& session, Message message) {
  const auto to = caf::actor_cast<session_actor>(session);
  if (to) caf::anon_send(to, std::move(message));
  return static_cast<bool>(to);
}

[[nodiscard]] session_actor spawn_session_actor(
    caf::actor_system& system,
    const world& world,
    const std::shared_ptr<session_mailbox>& mailbox,
    const shared_reads& reads);

}  // namespace atomix::actors
