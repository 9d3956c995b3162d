// SPDX-License-Identifier: Apache-2.0
/// \file Connections between the nodes of a cluster. Each node dials every other and sends on the
/// connection it dialled; what comes in on accepted ones is handed to the node, a batch per read.
///
///   down --redial--> dialling --opened--> up --closed--> down (and the node hears `peer_down`)
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/rules/member_notes.hpp"
#include "actors/rules/replica_setup.hpp"

#include "net/backoff.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Another member, or a newcomer, and the connection that was dialled to it. A link belongs to a
/// number, not to a name: it keeps the number while a list names that, or its node is connected.
struct peer_link {
  using time_point = caf::actor_clock::time_point;

  peer_link(std::string text, std::uint64_t seed) : name(std::move(text)), pause(seed) {}

  std::string name;                     // empty: whoever is there
  node_id id;                           // none: not known yet
  bool is_astray = false;               // another node answers on this connection
  std::vector<net::address> addresses;  // where it may be, the likeliest first
  std::size_t next = 0;                 // of these
  bool is_listed = true;                // false: it is known by its greeting alone
  net::backoff pause;                   // before it is dialled again
  net::connection_id dialled;           // none while down
  bool up = false;
  time_point opened;                  // while up
  time_point redial;                  // while down
  std::optional<time_point> sped_up;  // when a greeting last cut a pause short
  absl::Status refusal;               // why the other side is about to close the connection
  std::string last_complaint;         // said once, not at every attempt

  [[nodiscard]] const net::address& address() const { return addresses[next % addresses.size()]; }
};

/// Who dialled this member.
struct peer_caller {
  peer_hello said;
  bool knows_us = false;   // it means this member, and no earlier one in its place
  bool is_member = false;  // by some list, when it greeted
  bool is_asked = false;   // to greet again, because a copy of it has called
  unsigned answers = 0;    // to that
};

struct peers_state {
  static constexpr const char* name = "peers";

  replica_refs actors;
  actors::world world;
  replica_setup setup;
  member_notes notes;
  close_connection hang_up;  // on accepted connections
  std::unique_ptr<net::connection_handler> handler;
  roster known;
  access_guard access;
  std::vector<inbound> early;              // what came before the roster
  bool repeats = false;                    // will introduce itself again
  std::vector<known_member> told;          // members that others named, as long as the log does not
  std::map<std::string, peer_link> links;  // by a serial number
  std::uint64_t links_made = 0;
  std::optional<peer_link::time_point> founded;  // when it had an empty log for the last time
  bool is_stopping = false;
  std::map<net::connection_id, std::string> by_dialled;
  std::map<net::connection_id, peer_caller> accepted;

  peers_state() = default;
  peers_state(const peers_state&) = delete;
  peers_state& operator=(const peers_state&) = delete;
  /// Closes all connections: the transport must not call a handler that is gone.
  ~peers_state();
};

peers_actor::behavior_type peers(
    peers_actor::stateful_pointer<peers_state> self,
    const world& world,
    const replica_setup& setup,
    const close_connection& hang_up,
    const member_notes& notes);

}  // namespace atomix::actors
