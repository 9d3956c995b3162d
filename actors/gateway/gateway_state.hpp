// SPDX-License-Identifier: Apache-2.0
/// \file The parts of the gateway, and the output of one turn: a proposal, a read, and responses.
#pragma once

#include "actors/base/turn.hpp"
#include "actors/base/world.hpp"
#include "actors/gateway/attachments.hpp"
#include "actors/gateway/client_access.hpp"
#include "actors/gateway/feature_gate.hpp"
#include "actors/gateway/keep_alive_batch.hpp"
#include "actors/gateway/read_queue.hpp"
#include "actors/gateway/responses.hpp"
#include "actors/gateway/session_closings.hpp"
#include "actors/gateway/session_faces.hpp"
#include "actors/gateway/session_openings.hpp"
#include "actors/gateway/space_gate.hpp"
#include "actors/gateway/status_rounds.hpp"
#include "actors/messages/interfaces.hpp"

namespace atomix::actors {

struct client_connection {
  net::connection_id id;
  std::string remote;
  std::string principal;  ///< empty without TLS
  bool has_hello = false;
  absl::Status may_use_sessions = {};  ///< not ok: the client is too old
  bool calls_for_others = false;
  bool takes_parts = false;
  mutable std::optional<bool> is_member = {};    ///< cached until the members change
  unsigned status_requests = 0;                  ///< unanswered ones
  std::string cluster_uuid = {};                 ///< that its hello asks for; empty: any
  std::shared_ptr<const client_face> face = {};  ///< from the hello on
  /// For a relayed client: the name in the certificate of the member that relays it.
  std::optional<std::string> relay = {};
};

struct gateway_state {
  static constexpr const char* name = "gateway";

  replica_refs actors;
  actors::world world;
  replica_setup setup;
  close_connection close;
  actors::roster roster;
  std::set<node_id> absent;
  leadership elected;    ///< the leader according to the node
  leadership announced;  ///< the leader as last announced to clients
  std::map<net::connection_id, client_connection> clients;
  client_access access{setup};
  feature_gate features;
  session_openings openings;
  attachments sessions;
  session_faces faces;
  session_closings closings;
  expiry_counter expiries;
  call_costs costs;
  space_gate space;
  std::uint64_t now_ms = 0;  ///< when the handling of the current message began
  keep_alive_batch keep_alives;
  read_queue reads;
  query_answers held_answers;  ///< their connections wait for missed events
  std::shared_ptr<direct_reads::admission> direct;
  proposals proposal;  ///< the commands gathered in this turn
  actors::responses responses;
  turn this_turn;
  status_rounds statuses;

  gateway_state() = default;
  gateway_state(const gateway_state&) = delete;
  gateway_state& operator=(const gateway_state&) = delete;
  /// Closes all connections, so that clients look for another server at once.
  ~gateway_state();
  [[nodiscard]] bool leads() const {
    return !roster.mine.id.is_none() && announced.leader == roster.mine.id;
  }
};

using gateway_self = gateway_actor::stateful_pointer<gateway_state>;

/// Returns a response to fill in. It is sent when the turn ends. Requires: the connection is open.
[[nodiscard]] wire::Response& respond(gateway_self self, net::connection_id to);
/// Like `respond`, for a small response that overtakes large ones.
[[nodiscard]] wire::Response& respond_ahead(gateway_self self, net::connection_id to);
/// Returns the writer for replies to calls, which are encoded in place.
[[nodiscard]] net::response_writer& responses_to(gateway_self self, net::connection_id to);
/// Proposes a log entry when the turn ends.
void propose(gateway_self self, std::string&& entry);
void propose(gateway_self self, shared_bytes entry);
/// Asks the node for these features, and calls `again` when something has changed.
void await_features(gateway_self self, std::set<std::string> wanted, feature_gate::retry again);
/// Call after each message that may have added output. Flushes if the turn ends with it.
void end_message(gateway_self self);
void flush(gateway_self self);

/// Whether the connection's certificate, which has the name `principal`, is that of a member.
[[nodiscard]] bool is_of_member(
    const gateway_state& s, net::connection_id connection, const std::string& principal);
/// Whether the client may make calls on behalf of other principals.
[[nodiscard]] bool may_name_callers(const gateway_state& s, const client_connection& client);

}  // namespace atomix::actors
