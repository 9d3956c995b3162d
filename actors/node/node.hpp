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
#include "actors/node/request_timer.hpp"
#include "actors/node/state/commit_notices.hpp"
#include "actors/node/state/comparison_timer.hpp"
#include "actors/node/state/feature_news.hpp"
#include "actors/node/state/member_clocks.hpp"
#include "actors/node/state/old_sessions.hpp"
#include "actors/node/state/operator_requests.hpp"
#include "actors/node/state/own_room.hpp"
#include "actors/node/state/own_standing.hpp"
#include "actors/node/state/peer_reads.hpp"
#include "actors/node/state/published_state.hpp"
#include "actors/node/state/save_queue.hpp"
#include "actors/node/state/slow_disk_watch.hpp"
#include "actors/node/state/tick_counter.hpp"
#include "actors/node/state/time_of_day_pace.hpp"
#include "actors/node/state_comparison.hpp"
#include "actors/rules/core_observer.hpp"
#include "actors/rules/member_notes.hpp"
#include "actors/rules/members/membership.hpp"
#include "actors/rules/replica_setup.hpp"

#include "raft/storage/log/mapped_entries.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

struct node_parts {
  raft::options options;
  membership_setup members;  ///< without a UUID for a new cluster, the members never change
  member_notes notes;
  disk_worker* disk = nullptr;  ///< writes the member's notes
  /// Sessions from before a restore; a leader closes them first.
  std::vector<session_id> old_sessions;
  core_observer* observer = nullptr;
  log_sink log;
  std::function<std::uint64_t()> time_of_day_ms;  ///< see `world`
  slow_request_log slow;
  /// This and `compared_bytes` are as in `replica_setup`.
  std::chrono::milliseconds compare_every{1'000};
  std::size_t compared_bytes = 0;
  /// The node keeps it up to date for callers outside the actors.
  std::shared_ptr<replica_view> view;
  std::function<std::string(node_id)> name_of;  ///< for messages
  std::function<void(const absl::Status&)> on_failure;
  std::function<void(const raft::status&)> on_leadership;  ///< for the operator's log
  /// Also for the log, when the members change.
  std::function<void(const std::vector<known_member>&)> on_members;
  /// Also for the log: a member sent an impossible message, which was ignored.
  std::function<void(node_id from, const absl::Status& why)> on_contradiction;
  std::shared_ptr<raft::mapped_entries> mapped;  ///< shared with the applier; null: there are none
  bool is_rejoining = false;  ///< it has set damaged files aside, and is no full member yet
  std::string cluster_name;
  note_values cluster_noted;  ///< the last values of `note::cluster`
  /// Set for an applicant, and called when a leader has admitted it.
  std::function<void()> on_admitted;
};

/// Each part keeps its own state. The functions of this directory pass messages between the parts.
struct node_state {
  static constexpr const char* name = "node";

  replica_refs actors;
  node_parts parts;
  std::optional<raft::core> core;
  std::optional<membership> members;
  raft::effects gathered;
  turn this_turn;
  alarm next_ticks;

  tick_counter ticks;
  save_queue saves;
  slow_disk_watch slow_disk;
  request_timer timing;
  published_state told;
  old_sessions restored;
  own_standing standing;
  own_room room;
  operator_requests requests;
  feature_news news;
  commit_notices notices;
  peer_reads reads;
  state_comparison comparison;
  comparison_timer comparing;
  time_of_day_pace time_of_day;
  member_clocks clocks;
};

using node_self = node_actor::stateful_pointer<node_state>;

/// Steps the core. Its effects are gathered, and carried out at the end of the turn.
void step(node_self self, const raft::input& in);
void send_to_peer(
    node_self self,
    node_id peer,
    net::frame_type type,
    const google::protobuf::MessageLite& message);
/// Stops this member with the error `why`.
void fail(node_self self, const absl::Status& why);

node_actor::behavior_type node(
    node_actor::stateful_pointer<node_state> self,
    const node_parts& parts,
    const std::shared_ptr<raft::recovered_state>& recovered);

}  // namespace atomix::actors
