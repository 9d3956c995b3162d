// SPDX-License-Identifier: Apache-2.0
/// \file Judges what clients saw by the order of the committed log. If every call fits at its
/// position in that order, and the order respects real time, the history is linearizable; nothing
/// has to be searched for. A replay of the log says what each call must have been answered.
///
/// The replay runs the machines of the replicas, so these are compared with their specifications: a
/// machine with the same bug everywhere would fit its own log.
///
/// It asks for more than linearizability of each resource: the order is one for all of them, and
/// the index that a client is told must be the one its answer belongs to.
#pragma once

#include "actors/base/world.hpp"
#include "actors/rules/core_observer.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/history/fault_free_window.hpp"
#include "sim/service/history/history_violation.hpp"
#include "sim/service/history/reference_replay.hpp"
#include "sim/service/wire/connection_gaps.hpp"
#include "sim/world/engine/time.hpp"

#include "raft/core/entry.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace atomix::sim {

struct committed_entry {
  raft::entry entry;
  sim_time at = 0;  ///< when the first node committed it
};

/// Returns how many entries of the committed `log` have an index up to `index`.
[[nodiscard]] inline std::size_t count_upto(
    const std::vector<committed_entry>& log, index_t index) {
  if (log.empty() || index < log.front().entry.id.index) return 0;
  return std::min<std::size_t>(index.value() - log.front().entry.id.index.value() + 1, log.size());
}
/// Requires: the committed `log` has this index.
[[nodiscard]] inline const committed_entry& entry_at(
    const std::vector<committed_entry>& log, index_t index) {
  return log.at(index.value() - log.front().entry.id.index.value());
}

/// The assumptions under which a history is judged.
struct circumstances {
  sim_time now = 0;  ///< the end of the history
  /// See `connection_gaps::has_gap`. Null: all connections were like those of TCP.
  std::function<bool(std::size_t client, const gap_question&)> gaps = {};
  /// True if clocks kept to the speed that sessions rely on. A client then knows that its session
  /// is over before the cluster ends it, as it gives up after nine tenths of the timeout.
  bool clocks_trusted = false;
  /// Whether the client was paused at that time, and so could not know of the end of its session.
  std::function<bool(std::size_t client, sim_time at)> stood_still = {};
  /// In this window calls must be answered at once, sessions stay alive, and deadlines are met.
  fault_free_window quiet = {};
  /// The longest delay that a client may have suffered, at unknown times.
  sim_duration client_lag = 0;
  /// How far clocks that are trusted may differ from real time. Units: parts per million.
  std::uint64_t drift_ppm = 10'000;
  /// In this window the only fault is distance. Sessions stay alive, and calls are answered.
  fault_free_window distant = {};
  /// When a fault first changed a clock. Clocks are not trusted from then on.
  sim_time clocks_bent_at = ~sim_time{0};
  bool is_space_short = false;  ///< the run has a small quota or small disks

  [[nodiscard]] bool trusts_clocks_at(sim_time at) const {
    return clocks_trusted && at < clocks_bent_at;
  }
  [[nodiscard]] bool has_gap(std::size_t client, const gap_question& asked) const {
    return gaps && gaps(client, asked);
  }
};

/// The states that replicas had after some of the entries.
using replica_states = std::map<index_t, actors::applied_state>;

/// What else is known of replicas.
struct replicas_seen {
  /// The types that they know.
  resources::machine_registry machines = resources::builtin_machines();
  const replica_states* states = nullptr;  ///< null: no state was observed
};

/// `log` is complete and in order, from its first index. Replicas are judged as well: sessions must
/// live as the log says, and machines be in the state that it gives. Cost: one replay of the log.
/// Ensures: the first few violations, in the order of the calls; none if all is well.
[[nodiscard]] std::vector<history_violation> judge(
    const client_history& book,
    const std::vector<committed_entry>& log,
    const circumstances& around,
    const replicas_seen& replicas = {});

/// Where each call of a history took effect (none: not known, or never), and where sessions ended.
struct call_places {
  std::vector<index_t> calls;  ///< the index of each call, by position in `client_history::calls`
  std::map<session_id, index_t> ended;
  std::vector<std::size_t> substituted = {};  ///< the calls whose substitute the log has
};

struct judgement {
  std::vector<history_violation> history_violations;
  call_places places;
};

/// Returns the violations and the places of the calls from one replay.
[[nodiscard]] judgement judge_and_place(
    const client_history& book,
    const std::vector<committed_entry>& log,
    const circumstances& around,
    const replicas_seen& replicas = {});

/// Tells `book` when its sessions ended, and which calls were withdrawn. With `with_commands`, also
/// which commands were applied. That is wrong for types with versions, whose hosts refuse commands
/// too.
void note_places(
    const call_places& places,
    const std::vector<committed_entry>& log,
    bool with_commands,
    client_history& book);

}  // namespace atomix::sim
