// SPDX-License-Identifier: Apache-2.0
/// \file The actor that applies committed entries, one run at a time. Entries that commit meanwhile
/// form the next run, so batches grow with the load. A run takes about a millisecond at most.
/// Queries and snapshots are served between runs, in slices.
///
///   idle --entries--> plan --tasks--> resources --results of all--> finish --> gateway, node
///     ^                                                               |
///     '---------------- nothing waits ---- queries, next run <--------'
#pragma once

#include "actors/applier/applier_phase.hpp"
#include "actors/applier/log_applier.hpp"
#include "actors/applier/parked_queries.hpp"
#include "actors/applier/snapshot_capture.hpp"
#include "actors/applier/waiting_queries.hpp"
#include "actors/base/alarm.hpp"
#include "actors/messages/interfaces.hpp"

#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::actors {

struct applier_state {
  static constexpr const char* name = "applier";

  replica_refs actors;
  actors::world world;
  replica_role role;
  applier_phase phase;
  log_applier log;
  snapshot_capture capture;
  waiting_queries queries;
  query_turns turns;
  parked_queries parked;
  alarm end_of_wait;
  caf::actor_clock::duration_type query_time{};  // time spent in the current slice
  // Since when runs have followed each other without a break.
  std::optional<caf::actor_clock::time_point> running_since;
  bool is_pausing = false;  // runs are paused until `runs_due` arrives
  std::map<resource_number, resource_actor> resource_actors;  // only for recently used resources
  std::size_t resource_actors_max = 0;
  bool has_machine_thread = false;
  bool wants_answer = false;  // the answer of the query on that thread is still needed
  std::vector<std::pair<view_request, caf::typed_response_promise<applier_view>>>
      views;                             // wait for the machine thread
  std::vector<resume_session> resumes;   // wait until the phase `has_sessions`
  std::optional<hashes_wanted> to_hash;  // waits for its entry, or until a newer order arrives
  snapshot_plan next_snapshot;
  // A snapshot, kept until the other actors are known.
  std::shared_ptr<decoded_snapshot> begins_with;
  std::shared_ptr<const raft::mapped_entries> mapped;
  bool has_tls = false;
  std::uint64_t machine_exceptions = 0;
  std::uint64_t member_reads = 0;
  std::uint64_t reads = 0;
  index_t asked_for_commit;  // the highest index whose commit it asked for, because a query waits
  log_time wanted_time;      // the latest one that a query has waited for
  std::shared_ptr<direct_reads::answering> direct;
  std::tuple<term_t, index_t, bool> published_access;  // term, last change of the rules, version 1
};

/// The settings and initial state of a replica's applier; see `replica_setup`.
struct applier_parts {
  node_id id;
  resources::machine_registry registry;
  resources::session_limits limits;
  std::shared_ptr<decoded_snapshot> begins_with;  ///< a snapshot; null: nothing was applied
  bool has_tls = false;
  raft::entry_id last_at_start = {};  ///< the last entry of the log at startup
  std::size_t slice_bytes = slice_bytes_max;
  bool machine_thread = false;
  std::shared_ptr<const raft::mapped_entries> mapped = nullptr;  ///< null: no entry maps a file
};

using applier_self = applier_actor::stateful_pointer<applier_state>;
applier_actor::behavior_type applier(
    applier_self self, const world& world, const applier_parts& parts);
/// Tells the node how far the log is applied, and which log time is needed next.
void report_applied(applier_self self, std::vector<session_id> overdue = {});

}  // namespace atomix::actors
