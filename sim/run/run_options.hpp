// SPDX-License-Identifier: Apache-2.0
/// \file What a run is drawn from, and what it keeps of its course.
#pragma once

#include "sim/world/disk/disk.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/nodes/place_notes.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/fitted_plan.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace atomix::sim {

struct system_description;

struct run_options {
  std::shared_ptr<const system_description> about;  ///< the system under test; a run needs one
  std::uint64_t seed = 1;
  sim_duration time = 60 * second;  ///< the time with faults; the calm end follows
  std::size_t nodes = 5;            ///< replicas, if the system has a cluster: [1, 9]; 0: drawn
  std::size_t clients = 3;          ///< the same for its clients
  std::set<fault_kind> faults{all_fault_kinds().begin(), all_fault_kinds().end()};
  sim_duration longest_fault = 0;  ///< of the drawn faults of nodes; 0: it depends on their kind
  sim_duration clock_skew = 0;     ///< not 0: jumps move only the time of day, by at most this
  /// After the faults, the clients must finish within this time.
  sim_duration calm_limit = 30 * second;
  /// If false, the run ends with its faults, and the checks of the calm end are skipped.
  bool calm_end = true;
  /// Plants a bug that the checks must find: disks report syncs that they have not done.
  bool disks_lie = false;
  std::function<void(const std::string&)> trace;  ///< if set, receives each line of the trace
  /// Ends the run after this many events and actor steps, as `--until` does. 0: no limit.
  std::uint64_t until_event = 0;
  /// Keeps the trace hash after every `trace::checkpoint_every` events.
  bool checkpoints = false;
  /// Records a mark for each event between this checkpoint and the next one.
  std::optional<std::uint64_t> mark_after;
  /// Whether to record the run for a report. This costs time and memory, and does not alter the
  /// run.
  bool record = false;
  /// The record omits the details of events after this time. `run` sets this itself.
  sim_time record_until = ~sim_time{0};
  /// A plan that fixes the faults, the time and the sizes. If null, they are drawn.
  std::shared_ptr<const fitted_plan> plan = nullptr;
  /// A plan whose faults are added to the others. It also fixes the sizes.
  std::shared_ptr<const fitted_plan> steps = nullptr;
  disk_model disks = disk_model::posix;
  bool crashes_first_starts = false;  ///< of all guests, and not only of strict ones
  place_learning learning = place_learning::nothing;
  bool explains = false;  ///< see `place_notes::events`
};

}  // namespace atomix::sim
