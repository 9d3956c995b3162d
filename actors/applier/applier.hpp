// SPDX-License-Identifier: Apache-2.0
/// \file Applies committed entries: sessions first (exactly once), then each resource its share, as
/// one batch; results are joined in log order. One run of the log at a time: what commits meanwhile
/// makes up the next run, so batches grow with load.
///
///   idle --entries--> plan --tasks--> resources --results of all--> finish --> gateway, node
///     ^                                                               |
///     '---------------- nothing waits ---- queries, next run <--------'
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/rules/state_capture.hpp"

#include "resources/host/directory.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/host/session_table.hpp"

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace atomix::actors {

/// One resource at work: its actor, and what the applier keeps for it.
struct resource_slot {
  resources::resource_number number = 0;
  std::string name;
  std::shared_ptr<resources::machine_host> host;  // at work with the actor, except between runs
  resource_actor actor;
  std::optional<log_time> deadline;
  std::uint64_t hash_share = 0;        // of the hash of all resources
  std::vector<resources::task> tasks;  // of the run being planned
  index_t dropped_at;                  // deleted by this entry; none: lives
  std::uint64_t last_capture = 0;      // that has it, or that began before it was made
};

/// A run of the log on its way through the resources.
struct run_in_flight {
  std::vector<resources::clock_mark> clock;
  std::set<std::uint64_t> busy;  // resources with something to do, by number
  applied_output output;
  std::vector<std::pair<std::uint64_t, resources::batch_results>> results;  // by resource number
  std::size_t awaited = 0;
};

/// A snapshot that is being encoded.
struct capture_in_progress {
  state_capture parts;
  resources::resource_number visited = 0;  // by slices, in order
  resources::resource_number last = 0;     // that the snapshot has
  std::uint64_t sliced_at = 0;             // `bytes_applied` at the last slice
  bool is_slice_due = false;
};

/// Encoding this much of a snapshot takes a fraction of a millisecond.
inline constexpr std::size_t slice_bytes_max = 32U << 10U;

struct applier_state {
  static constexpr const char* name = "applier";

  replica_refs actors;
  actors::world world;
  node_id self_id;
  resources::machine_registry registry;
  std::optional<std::set<std::string>> features;  // that are on; none: the log does not say
  // Read by another thread, perhaps after the end of the applier, while the state is encoded.
  struct tables {
    resources::session_table sessions;
    resources::directory directory;
    auto state() { return std::tie(sessions, directory); }
  };
  std::shared_ptr<tables> shared = std::make_shared<tables>();
  resources::session_table& sessions = shared->sessions;
  resources::directory& directory = shared->directory;
  std::map<resources::resource_number, resource_slot> slots;  // until their last results are in
  // A run costs what it does, however many resources there are besides.
  std::set<std::pair<log_time, std::uint64_t>> deadlines;  // of resources that wait for a time
  std::uint64_t hash_of_resources = 0;                     // the sum of their shares
  index_t applied;
  log_time now;
  raft::log_start reached;          // what a snapshot of the present state would stand for
  std::uint64_t bytes_applied = 0;  // of the log
  snapshot_plan next_snapshot;
  std::optional<capture_in_progress> capture;
  std::uint64_t captures = 0;                // that have begun
  resources::resource_number unsavable = 0;  // the last one that prevented a snapshot
  std::size_t slice_bytes = 0;
  bool has_tls = false;
  raft::entry_id last_at_start;                 // of the log
  std::pair<term_t, index_t> published_access;  // term, and last change of the rules
  bool leads = false;                           // only then clients wait for results
  std::deque<raft::entry> backlog;
  std::optional<run_in_flight> run;
  std::optional<index_t> state_wanted;                // as bytes, once this is applied
  bool is_paused = false;                             // another thread encodes or loads the state
  std::shared_ptr<decoded_snapshot> begins_with;      // until the colleagues are known
  std::shared_ptr<raft::snapshot_reader> to_install;  // replaces the state after this run
  std::vector<resume_session> resumes;                // wait for the end of a pause
  std::vector<query_orders> queries;  // wait for an index, a sequence, or the end of a run
};

/// A fresh machine, or null. Whether there is such a type follows from the log, whatever this
/// program knows.
[[nodiscard]] std::unique_ptr<resources::machine_host> make_machine(
    const applier_state& s, const std::string& type);

using applier_self = applier_actor::stateful_pointer<applier_state>;

/// What a replica's applier is made of; see `replica_setup`.
struct applier_parts {
  node_id id;
  resources::machine_registry registry;
  resources::session_limits limits;
  std::shared_ptr<decoded_snapshot> begins_with;  ///< a snapshot; null: nothing was applied
  bool has_tls = false;
  raft::entry_id last_at_start = {};
  std::size_t slice_bytes = slice_bytes_max;
};
applier_actor::behavior_type applier(
    applier_self self, const world& world, const applier_parts& parts);

/// Walks the entries in order: sessions are changed at once, commands become tasks of their
/// resources, answers that need no resource go to the output.
void plan(applier_self self, const std::vector<raft::entry>& entries, run_in_flight& run);

/// The resource gets an actor. Requires: the directory has it.
resource_slot& open_slot(
    applier_self self,
    resources::resource_number number,
    std::shared_ptr<resources::machine_host> host);
/// What the cluster has agreed on, from now on.
void use_configuration(applier_state& s, const raft::configuration& c);
/// When it next waits for a time, and what it adds to the hash of all.
void note_state(
    applier_state& s,
    resource_slot& slot,
    std::optional<log_time> deadline,
    std::uint64_t hash_share);

[[nodiscard]] log_time next_deadline(const applier_state& s);
[[nodiscard]] applied_state state_now(const applier_state& s);

// These three may pause the applier until `part_encoded`. They require that no resource is at work.
/// The present state becomes a snapshot. The keeper gets it as `state_encoded`.
void begin_capture(applier_self self);
void capture_slice(applier_self self);
/// Captures the resources that the planned run is about to change.
void capture_before_run(applier_self self);

/// Frees the state, then loads `to_install`: the two are never in memory together. Pauses until
/// `load_done`. Requires: no run in flight.
void install(applier_self self);
/// Continues from a snapshot. Requires: there are no resources.
void take_over(applier_self self, decoded_snapshot& from);

/// Tells gateway and peers of the access rules, if these or the term have changed.
void publish_access(applier_self self);
[[nodiscard]] applier_view view_of(const applier_state& s, const view_request& wanted);

/// Sends queries to their resources. Requires: no run in flight.
void answer_queries(applier_self self, query_orders& orders);

}  // namespace atomix::actors
