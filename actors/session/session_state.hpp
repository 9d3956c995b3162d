// SPDX-License-Identifier: Apache-2.0
/// \file What the actor of a session knows, by phase: each part goes when its phase ends.
///
///   connection: idle --dial--> dialling --opened--> greeting --ServerHello--> greeted --leader?-->
///   attached
///                 ^---------------- closed, silent, redirected: another server, or the leader
///                 -----------'
///   session:    opening --SessionOpened--> live --closed--> over
///                  ^----------- expired -----------'
#pragma once

#include "actors/base/alarm.hpp"
#include "actors/base/connection.hpp"
#include "actors/session/direct_port.hpp"
#include "actors/session/session.hpp"
#include "actors/session/session_mailbox.hpp"

#include "net/wire.pb.h"

#include "raft/base/prng.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace atomix::actors {

struct calls_due {};
struct session_tick {
  std::uint64_t alarm = 0;  // which one of the session's alarms
};
struct session_close {};
struct events_taken {};

using session_actor = caf::typed_actor<
    caf::reacts_to<connection_opened>,
    caf::reacts_to<inbound>,
    caf::reacts_to<connection_closed>,
    caf::reacts_to<calls_due>,
    caf::reacts_to<session_tick>,
    caf::reacts_to<session_close>,
    caf::reacts_to<events_taken>,
    caf::reacts_to<send_request>,
    caf::reacts_to<serve_requests>,
    caf::reacts_to<open_port>>;

/// A server that fell silent, and until when to avoid it.
struct suspicion {
  std::uint64_t until_ms = 0;
  term_t term;  // as we knew it then: who leads a later one is awake again
};

/// Finding a server, and the leader: what is known of the cluster.
struct server_search {
  std::size_t next = 0;        // of the servers that are tried in turn
  unsigned failures = 0;       // dials in a row that led nowhere
  std::uint64_t retry_ms = 0;  // no dial before this
  leadership lead;
  std::string cluster;  // UUID; empty: not known
  std::map<node_id, net::address> members;
  std::map<net::address, suspicion> suspects;
  std::set<net::address> refused_by;  // before the session was open: a wrong cluster, say
};

enum class link_phase : std::uint8_t { idle, dialling, greeting, greeted, attached };

/// The connection in use, or none.
struct session_link {
  link_phase phase = link_phase::idle;
  net::connection_id connection;
  net::address server;
  node_id server_id;
  bool names_cluster = false;  // the hello asked for the cluster of a live session
  std::uint64_t since_ms = 0;  // of the present phase
  std::uint64_t heard_ms = 0;  // last sign of life
  std::uint64_t pinged_ms = 0;
  std::uint64_t asked_ms = 0;  // of the first ping since the last sign of life
};

/// Calls that came while no session was open.
struct waiting_calls {
  std::size_t count = 0;
  std::uint64_t since_ms = 0;
};

/// Opening a session in the cluster.
struct session_opening {
  std::string token;                // names it until it has an id; empty: none yet
  std::uint64_t asked_ms = 0;       // when that token was first sent
  bool follows_another = false;     // which has expired
  std::deque<waiting_calls> early;  // in the mailbox; the oldest first
};

struct keep_alives {
  std::uint64_t sent_ms = 0;       // last one
  std::uint64_t waiting_ms = 0;    // first one since an answer; 0: none waits
  std::uint64_t confirmed_ms = 0;  // when the newest one that the log holds was sent
};

struct pending_command {
  std::uint64_t sequence = 0;
  std::string entry;
  completion done;
  bool sent = false;                              // once: it may be applied
  index_t index;                                  // of the result
  std::optional<absl::StatusOr<outcome>> result;  // arrived, waits for its turn
};

struct pending_query {
  wire::Query request;
  completion done;
};

/// Calls without an answer.
struct calls_under_way {
  std::uint64_t last_sequence = 0;
  std::uint64_t last_query = 0;
  std::deque<pending_command> commands;
  std::map<std::uint64_t, pending_query> queries;
  std::size_t bytes = 0;  // of both
  // Since when the oldest command and the oldest query wait: it became the oldest, or was sent
  // again.
  std::uint64_t command_waits_ms = 0;
  std::uint64_t query_waits_ms = 0;
};

struct answered_query {
  index_t index;
  completion done;
  absl::StatusOr<outcome> result;
};

struct held_event {
  index_t index;
  std::uint64_t after_sequence = 0;
  std::string resource;
  std::string event;
};

/// What has arrived, and how much of it was handed to the user.
struct session_delivery {
  index_t seen;  // the newest state of the cluster that an answer or event has shown
  std::uint64_t sequence = 0;
  std::uint64_t event = 0;
  // The newest event of which all listeners have returned, also those that run elsewhere: the
  // cluster keeps the others, and gives up a session that lets too many pile up.
  std::shared_ptr<std::atomic<std::uint64_t>> taken_event =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  std::uint64_t noted_event = 0;               // will be `taken_event` once its callbacks have run
  std::uint64_t acknowledged_event = 0;        // sent with the last entry of ours
  bool is_awaited = false;                     // another client waits for the acknowledgement
  std::deque<answered_query> answers;          // that wait for events
  std::map<std::uint64_t, held_event> events;  // by number
};

/// A session that the cluster has opened.
struct live_session {
  session_id id;
  std::uint64_t timeout_ms = 0;
  std::uint64_t attempts = 0;  // to take it up
  keep_alives kept;
  calls_under_way calls;
  session_delivery delivered;
};

struct session_actor_state {
  static constexpr const char* name = "session";

  actors::world world;
  session_options options;
  std::shared_ptr<session_mailbox> mailbox;
  std::unique_ptr<net::connection_handler> handler;
  prng random{0};

  server_search search;
  session_link link;
  session_opening opening;
  std::optional<live_session> live;
  std::uint64_t closing_ms = 0;  // when `close` was first asked for; 0: not

  direct_actor port;       // to other clients; null until it is needed
  wire::RequestBatch out;  // leaves at the end of the turn
  alarm next_tick;

  session_actor_state() = default;
  session_actor_state(const session_actor_state&) = delete;
  session_actor_state& operator=(const session_actor_state&) = delete;
  /// If the actor goes without an end of the session (its runtime does), nobody is left waiting.
  ~session_actor_state();
};

using session_self = session_actor::stateful_pointer<session_actor_state>;

}  // namespace atomix::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::calls_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::session_tick)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::session_close)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::events_taken)
