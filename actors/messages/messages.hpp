// SPDX-License-Identifier: Apache-2.0
/// \file What the actors of a replica say to each other. Each message is a batch: one per read, per
/// commit advance, per flush. Plain structs, moved through the mailbox, never serialised.
#pragma once

#include "actors/base/connection.hpp"
#include "actors/base/member_status.hpp"
#include "actors/messages/log_messages.hpp"
#include "actors/messages/member_messages.hpp"
#include "actors/messages/query_messages.hpp"
#include "actors/messages/snapshot_messages.hpp"
#include "actors/messages/status_messages.hpp"
#include "actors/rules/access_guard.hpp"
#include "actors/rules/call_costs.hpp"
#include "actors/rules/membership_setup.hpp"
#include "actors/rules/peer_hello.hpp"
#include "actors/rules/space_rules.hpp"
#include "actors/rules/state_hashes.hpp"

#include "net/frame.hpp"
#include "net/transport.hpp"
#include "resources/host/machine_host.hpp"
#include "resources/host/session_table.hpp"

#include "raft/base/ids.hpp"
#include "raft/base/shared_bytes.hpp"
#include "raft/core/core.hpp"
#include "raft/core/step.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

// ---- to the node

struct peer_messages {
  node_id from;
  std::vector<raft::message> messages;
  node_id to = {};  ///< the number this member had when they arrived; none: any
};
struct proposals {
  std::vector<shared_bytes> commands;
  std::chrono::steady_clock::time_point received = {};  ///< the first of them; none: not of clients
};
struct read_request {
  std::uint64_t id = 0;  ///< 0: only to learn what is committed
};
/// `orders` save orders are durable; `last` is the last entry among them (none: no entries).
struct log_saved {
  std::size_t orders = 0;
  raft::entry_id last;
};
struct log_loaded {
  raft::loaded entries;
};
struct log_failed {
  absl::Status why;
};
struct applied_upto {
  index_t index;
  log_time deadline;  ///< none: nothing waits for time
  /// Sessions that this replica, if it leads, is to end through the log.
  std::vector<session_id> overdue;
  index_t changed = {};  ///< no resource has changed since this entry; none: there never was one
  std::optional<std::uint64_t> awaited_time_of_day = {};  ///< the earliest, of all resources
};
/// From another member.
struct peer_hashes {
  node_id from;
  state_hashes said;
};
/// A client needs them. The next `roster` says what has become of them.
struct features_wanted {
  std::set<std::string> features;
};
/// An operator wants it. The next `roster` says whether it is in force.
struct quota_wanted {
  std::uint64_t bytes = 0;
};
/// The same for the goal of balancing.
struct balance_wanted {
  balance_goal goal;
};
/// How much more data a member can take. The node passes its own on to the others.
struct member_room {
  node_id member;
  data_room on_disk;
  data_room in_quota = {};  ///< only this member's own counts
};
struct peer_down {
  node_id peer;
  bool left = false;  ///< it has no connection to this member any more
};
/// A peer is connected, or says something new of itself.
struct peer_greeted {
  peer_hello said;
  bool knows_us = true;  ///< it means this member, and no earlier one in its place
};
/// This member must stop: it was removed from the cluster, or is in another one's place.
struct expelled {
  std::string why = "this member was removed from the cluster";
};

/// From the disk worker, and on to the applier: this member goes by another UUID from now on.
struct number_renewed {
  node_id self;
  std::string uuid;
};
/// The member called `name` is to leave the cluster. `done` hears the outcome once, on the actors'
/// thread.
struct removal {
  std::string name;
  std::function<void(const absl::Status&)> done;
};
/// Leadership is to pass to `to`; none: to the member that is best prepared. `done` hears the
/// outcome once, on the actors' thread.
struct hand_over {
  node_id to;
  std::function<void(const absl::Status&)> done;
};
struct tick_due {
  std::uint64_t alarm = 0;  ///< which one of the node's alarms
};
struct turn_ends {};

// ---- to the peers actor

struct outbox {
  std::vector<raft::outbound> messages;
};
struct redial_due {
  std::string link;
};
/// Whom this member knows, and what it says of itself. To the gateway, too. Comes first, and
/// whenever it changes.
struct roster {
  peer_hello mine;
  std::vector<known_member> members;
  index_t settled;                 ///< the configuration that names them, if it is certain
  std::set<std::string> features;  ///< that the cluster uses for certain
  std::string cluster;             ///< its UUID, once no other can take its place: for clients
  std::string trouble = {};        ///< why this member is none or has no leader, if that is known
  pending_features pending = {};
  std::uint64_t quota_bytes = 0;           ///< that is certain; 0: none
  member_kind kind = member_kind::active;  ///< of this member
  balance_status balance = {};
  friend bool operator==(const roster&, const roster&) = default;
};
/// A newcomer cannot be taken in.
struct turn_away {
  node_id peer;
  absl::Status why;
};

// ---- to the gateway

/// Signs of life that were gathered have waited long enough.
struct keep_alives_due {};
struct read_granted {
  std::vector<raft::read_grant> grants;
};
struct opened_session {
  std::string token;
  session_id session;
  std::uint64_t timeout_ms = 0;
};
struct resumed_session {
  session_id session;
  std::uint64_t timeout_ms = 0;  ///< 0: it is gone
};
struct gone_session {
  session_id session;
  bool closed = false;
  bool has_expired = false;  ///< at this entry, which is not replayed
  bool is_expiring = false;  ///< it keeps what it holds until its timeout
};
struct session_reply {
  session_id session;
  resources::cached_reply reply;
};
struct kept_session {
  session_id session;
  std::uint64_t last_event = 0;  ///< published and not acknowledged; 0: none
  std::uint64_t sent_ms = 0;     ///< by the client's clock
};
struct event_for {
  session_id session;
  resources::session_event event;
};
/// Everything that one applied run of the log has to say to sessions.
struct applied_output {
  std::vector<opened_session> opened;
  std::vector<kept_session> kept;
  std::vector<session_reply> replies;
  std::vector<event_for> events;
  std::vector<gone_session> gone;
  /// Sessions that were taken up: what they have missed is in `events`, what is said of them from
  /// here on follows it without a gap.
  std::vector<resumed_session> resumed;
  /// Sessions that do not acknowledge their events: the leader ends them through the log.
  std::vector<session_id> overflowed;
  /// Sessions that are asked to acknowledge their events at once: others wait for them, or much of
  /// what may wait for them does.
  std::vector<session_id> awaited;
  measured_costs costs = {};  ///< of all kinds of commands in the run
};
/// The outcome of a request to hand leadership over.
struct handed_over {
  net::connection_id asked_by;
  absl::Status outcome;
};
/// The outcome of a request to remove a member.
struct member_removed {
  net::connection_id asked_by;
  absl::Status outcome;
};
// ---- to the applier

struct committed_entries {
  std::vector<raft::entry> entries;
};
struct resource_results {
  std::uint64_t resource = 0;  ///< the applier's number of the resource
  resources::batch_results results;
  std::uint64_t state_hash = 0;  ///< only with an observer
  measured_costs costs = {};
};
/// From its own timer: the next slice of commands may begin.
struct runs_due {};
/// A client's connection is gone: nobody waits for answers to its queries.
struct asker_gone {
  net::connection_id connection;
};
/// A session attached here: send it again what it has not seen.
struct resume_session {
  session_id session;
  std::uint64_t events_seen = 0;
};

// ---- to a resource

struct resource_work {
  resources::batch batch;
  bool uses_thread = false;  ///< of the machines, so that heartbeats go on meanwhile
};
/// From the thread of the machines.
struct batch_done {
  resources::batch_results results;
  std::chrono::nanoseconds took{0};
};

}  // namespace atomix::actors
