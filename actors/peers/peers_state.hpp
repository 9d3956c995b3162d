// SPDX-License-Identifier: Apache-2.0
/// \file The parts of the peers actor.
#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/peers/link_silence.hpp"
#include "actors/peers/peer_callers.hpp"
#include "actors/peers/peer_links.hpp"
#include "actors/rules/member_notes.hpp"

namespace atomix::actors {

struct peers_state {
  static constexpr const char* name = "peers";

  replica_refs actors;
  actors::world world;
  replica_setup setup;
  member_notes notes;
  close_connection close_caller;
  actors::roster roster;
  access_guard access;
  peer_callers callers;
  peer_links links{world, setup, roster, callers};
  link_silence silence;
  std::vector<inbound> before_roster;
  std::optional<peer_links::time_point> last_blank;  ///< when the log was last seen empty
  std::set<node_id> agreeing;                        ///< see `note_agreement`
  bool is_hello_timer_set = false;
  bool is_stopping = false;

  peers_state() = default;
  peers_state(const peers_state&) = delete;
  peers_state& operator=(const peers_state&) = delete;
  /// Closes all connections: the transport must not call a handler that is gone.
  ~peers_state() {
    for (const net::connection_id connection : links.connections())
      world.network->close(connection);
    for (const net::connection_id connection : callers.connections())
      close_caller(connection);
  }
};

using peers_self = peers_actor::stateful_pointer<peers_state>;

}  // namespace atomix::actors
