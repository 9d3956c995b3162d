// SPDX-License-Identifier: Apache-2.0
/// \file Carries out what the core decided, in the order that `raft::effects` prescribes.
///
///   mailbox -> step -> gathered effects -> flush: urgent  -> peers
///                                                 save    -> log writer -> held messages -> peers
///                                                 committed -> applier, reads -> gateway
///
/// Effects of all messages of one turn are merged, so that a turn costs one save and one outbox.
#pragma once

#include "actors/base/alarm.hpp"
#include "actors/base/turn.hpp"
#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/node/disk_comparison.hpp"
#include "actors/node/request_timer.hpp"
#include "actors/node/state_comparison.hpp"
#include "actors/rules/core_observer.hpp"
#include "actors/rules/member_notes.hpp"
#include "actors/rules/members/membership.hpp"
#include "actors/rules/replica_setup.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

struct node_parts {
  raft::options options;
  membership_setup members;  ///< without a UUID for a new cluster members never change
  member_notes notes;
  disk_worker* disk = nullptr;           ///< for the notes
  std::vector<session_id> old_sessions;  ///< from before a restore: a leader closes them first
  core_observer* observer = nullptr;
  log_sink log;
  std::function<std::uint64_t()> time_of_day_ms;  ///< see `world`
  slow_request_log slow;
  std::chrono::milliseconds compare_every{1'000};  ///< these two as in `replica_setup`
  std::size_t compared_bytes = 0;
  std::shared_ptr<replica_view> view;           ///< kept up to date for the outside
  std::function<std::string(node_id)> name_of;  ///< for messages
  std::function<void(const absl::Status&)> on_failure;
  std::function<void(const raft::status&)> on_leadership;            ///< for the operator's log
  std::function<void(const std::vector<known_member>&)> on_members;  ///< the same, when they change
  /// Also for the log: a member said what cannot be true, and was not listened to.
  std::function<void(node_id from, const absl::Status& why)> on_contradiction;
};

/// What the next step of a change of members depends on.
struct configuration_state {
  raft::entry_id by;
  bool is_settled = false;
  bool may_change = false;
  friend bool operator==(const configuration_state&, const configuration_state&) = default;
};

/// What waits for a save, and since when.
struct pending_save {
  std::vector<raft::outbound> messages;
  alarm::time_point since;
  index_t last;  ///< of its entries; none: it has none
};

/// A read index that another member has asked for: see `wire::ReadIndex`.
struct peer_read {
  static constexpr std::uint64_t first_id = std::uint64_t{1} << 62U;  ///< above the gateway's

  node_id peer;
  std::uint64_t process = 0;
  std::uint64_t id = 0;
};

struct node_state {
  static constexpr const char* name = "node";

  replica_refs actors;
  node_parts parts;
  std::optional<raft::core> core;
  raft::effects gathered;
  turn this_turn;
  request_timer timing;
  std::deque<pending_save> held;  // by save order
  leadership told;                // what the other actors know
  alarm::time_point counted;      // the core has counted the ticks until then
  alarm next_ticks;
  std::function<void(const absl::Status&)> handing_over;  // hears how it ended; null: it is not
  alarm::time_point may_hand_over;                        // for a slow disk, from then on
  unsigned slow_wakes = 0;                                // in a row, without an answer of the disk
  disk_comparison disks;
  raft::entry_id old_sessions_closed;  // by the entries up to this one
  bool is_renewing = false;            // its new number is on the way to the disk
  bool has_log = false;                // on its disk, not only in memory
  std::optional<membership> members;
  std::vector<removal> removals;  // that were asked for
  roster told_roster;             // what the other actors know
  bool is_member = false;
  std::optional<configuration_state> configured;  // when members were looked at last
  std::set<std::string> may_come_on;  // features that were pending, and are not certain to be on
  std::string announced_upgrade;      // as a leader, in the operator's log
  std::map<std::string, std::pair<kind_change, log_time>> kind_changes;  // by name; and since when
  retirement retiring;
  std::set<node_id> told_absent;
  alarm::time_point next_review;
  std::map<std::uint64_t, peer_read> peer_reads;  // by their id in the core
  std::uint64_t last_peer_read = peer_read::first_id;
  state_comparison comparison;
  alarm::time_point next_comparison;
  bool told_difference = false;  // what the snapshot keeper knows
  absl::Status outvoted;         // why it stops at `stops_at`; ok: it does not
  alarm::time_point stops_at;
  std::optional<std::uint64_t> awaited_time_of_day;  // by the applied state
  raft::entry_id time_of_day_written;                // last, by this node
  alarm::time_point next_time_of_day;                // none is written earlier
};

using node_self = node_actor::stateful_pointer<node_state>;

/// What follows is gathered, and leaves at the end of the turn.
void step(node_self self, const raft::input& in);
void send_to_peer(
    node_self self,
    node_id peer,
    net::frame_type type,
    const google::protobuf::MessageLite& message);
/// This member cannot go on.
void fail(node_self self, const absl::Status& why);

node_actor::behavior_type node(
    node_actor::stateful_pointer<node_state> self,
    const node_parts& parts,
    const std::shared_ptr<raft::recovered_state>& recovered);

}  // namespace atomix::actors
