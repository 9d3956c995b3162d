// SPDX-License-Identifier: Apache-2.0
/// \file The messages between the actors of a replica. Each message is a batch: one per read, per
/// commit advance, per flush. Plain structs, moved through the mailbox, never serialised.
#pragma once

#include "actors/base/connection.hpp"
#include "actors/base/member_status.hpp"
#include "actors/messages/damage_messages.hpp"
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
  node_id to = {};  ///< this member's id when they arrived; none: any id
};
struct proposals {
  std::vector<shared_bytes> commands;
  /// Arrival of the first one; none: not from clients.
  std::chrono::steady_clock::time_point received = {};
};
struct read_request {
  std::uint64_t id = 0;  ///< 0: only asks for the commit index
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
  log_time deadline;  ///< the earliest deadline; none: there is no deadline
  /// Sessions that this replica must close through the log if it leads.
  std::vector<session_id> overdue;
  index_t changed = {};  ///< the last entry that changed a resource; none: no entry has
  std::optional<std::uint64_t> awaited_time_of_day = {};  ///< the earliest that any resource awaits
};
/// State hashes from another member.
struct peer_hashes {
  node_id from;
  state_hashes said;
};
/// Asks the applier for a `hashed_slice`. It sends none if its resources have changed since
/// `index`.
struct hashes_wanted {
  quiet_round round;
  index_t index;  ///< none: the last entry that it has applied
};
/// Asks the node to turn on features that a client needs. The next `roster` shows the outcome.
struct features_wanted {
  std::set<std::string> features;
};
/// An operator's request to set the quota. The next `roster` shows whether it is in force.
struct quota_wanted {
  std::uint64_t bytes = 0;
};
/// An operator's request to set the balancing goal. The next `roster` shows whether it is in force.
struct balance_wanted {
  balance_goal goal;
};
/// The order of `atomix init` to found a cluster with the listed members.
struct init_wanted {
  index_t begins_behind;  ///< see `configuration::founded_at`
};
/// How much more data a member can take. The node passes its own on to the others.
struct member_room {
  node_id member;
  data_room on_disk;
  quota_room in_quota = {};  ///< used only in this member's own report
};
struct peer_down {
  node_id peer;
  bool left = false;  ///< the peer has no connection to this member any more
};
/// A peer has connected, or has sent a changed hello.
struct peer_greeted {
  peer_hello said;
  bool knows_us = true;  ///< the peer dialled this member, not a predecessor at its address
};
/// A majority of the operator's list belongs to no other cluster: see `waits_for_list`.
struct list_agrees {};
/// A member of an existing cluster has refused this newcomer.
struct refused_by_member {
  std::string why;
};
/// This member must stop: it was removed from the cluster, or occupies another member's place.
struct expelled {
  std::string why = "this member was removed from the cluster";
};

/// From the disk worker, and on to the applier: this member uses another UUID and id from now on.
struct number_renewed {
  node_id self;
  std::string uuid;
};
/// A request to remove the member called `name`. `done` gets the outcome once, on the actors'
/// thread.
struct removal {
  std::string name;
  std::function<void(const absl::Status&)> done;
};
/// A request to transfer leadership to `to`; none: to the most up-to-date member. `done` gets the
/// outcome once, on the actors' thread.
struct hand_over {
  node_id to;
  std::function<void(const absl::Status&)> done;
};
struct tick_due {
  std::uint64_t alarm = 0;  ///< the number of the node's alarm
};
struct turn_ends {};

// ---- to the peers actor

struct outbox {
  std::vector<raft::outbound> messages;
};
struct redial_due {
  std::string link;
  node_id silent = {};  ///< not none: the timer is that of `link_silence`
};
/// The members that this member knows, and its own hello. The node sends it to the peers actor and
/// the gateway, first and after each change.
struct roster {
  peer_hello mine;
  std::vector<known_member> members;
  index_t settled;                 ///< the index of their configuration, if that is certain
  std::set<std::string> features;  ///< the features that are certainly on
  std::string cluster;             ///< the cluster's UUID for clients, once it is final
  std::string trouble = {};        ///< why this node is not a member or has no leader, if known
  pending_features pending = {};
  std::uint64_t quota_bytes = 0;           ///< the quota that is certainly in force; 0: none
  member_kind kind = member_kind::active;  ///< of this member
  balance_status balance = {};
  /// With `settled`: the term of that entry, or of a later one that is committed.
  term_t settled_term = {};
  std::string restored_from = {};  ///< as in `raft::configuration`
  bool asks_list = false;          ///< see `waits_for_list`
  bool awaits_init = false;        ///< see `waits_for_init`
  friend bool operator==(const roster&, const roster&) = default;
};
/// Tells the peers actor to refuse a newcomer.
struct turn_away {
  node_id peer;
  absl::Status why;
};

// ---- to the gateway

/// The gateway's timer: the batched keep-alives are due.
struct keep_alives_due {};
struct read_granted {
  std::vector<raft::read_grant> grants;
  /// The earliest log time that counts as current for these reads. Only the leader knows it.
  std::optional<log_time> current_from = {};
};
struct opened_session {
  std::string token;
  session_id session;
  std::uint64_t timeout_ms = 0;
};
struct resumed_session {
  session_id session;
  std::uint64_t timeout_ms = 0;  ///< 0: the session is gone
};
struct gone_session {
  session_id session;
  bool closed = false;
  bool has_expired = false;  ///< it expired at this entry, and not during a replay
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
/// An applied command that the leader logs with its principal.
struct audited_change {
  index_t index;
  session_id session;
  std::string principal;  ///< empty without TLS
  std::string what;       ///< continues the sentence "a client has ..."
  bool needs_administrator = false;
};
/// The output for sessions of one applied run of the log.
struct applied_output {
  std::vector<opened_session> opened;
  std::vector<kept_session> kept;
  std::vector<session_reply> replies;
  std::vector<event_for> events;
  std::vector<gone_session> gone;
  /// Sessions that were resumed. The events that they missed are in `events`, and later output
  /// follows without a gap.
  std::vector<resumed_session> resumed;
  /// Sessions that do not acknowledge their events: the leader ends them through the log.
  std::vector<session_id> overflowed;
  /// Sessions that must acknowledge their events at once, because other clients wait for that or
  /// their queues are filling up.
  std::vector<session_id> awaited;
  measured_costs costs = {};        ///< of all kinds of commands in the run
  std::uint64_t bytes_applied = 0;  ///< log bytes applied since startup; 0 outside a run
  std::vector<audited_change> audited = {};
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
/// The applier's timer: the next slice of commands may begin.
struct runs_due {};
/// A client's connection has closed, so its queries need no answers.
struct asker_gone {
  net::connection_id connection;
};
/// A session has attached to this member: resend the events that it has not seen.
struct resume_session {
  session_id session;
  std::uint64_t events_seen = 0;
};

// ---- to a resource

struct resource_work {
  resources::batch batch;
  bool uses_thread = false;  ///< run it on the machine thread, so that heartbeats go on meanwhile
};
/// The result of a batch that ran on the machine thread.
struct batch_done {
  resources::batch_results results;
  std::chrono::nanoseconds took{0};
};

}  // namespace atomix::actors
