// SPDX-License-Identifier: Apache-2.0
/// \file One run of the simulator: a cluster, its clients, a fault plan, the checks. The result
/// depends only on the options.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/workload/system_under_test.hpp"
#include "sim/service/workload/workload.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/network/network.hpp"
#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/nodes/place_notes.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/record/record.hpp"

#include "instrumentation/probe.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

struct run_options {
  std::uint64_t seed = 1;
  sim_duration time = 60 * second;  ///< the time with faults; the calm end follows
  std::size_t nodes = 5;            ///< [1, 9]; 0: drawn
  std::size_t clients = 3;          ///< [1, 9]; 0: drawn
  std::set<fault_kind> faults{all_fault_kinds().begin(), all_fault_kinds().end()};
  std::optional<run_focus> focus = run_focus::none;  ///< empty: chosen at random
  /// After the faults, the clients must finish within this time.
  sim_duration calm_limit = 30 * second;
  /// If false, the run ends with its faults, and the checks of the calm end are skipped.
  bool calm_end = true;
  /// Whether the checker's models judge the calls too. They are an independent way to find what the
  /// log order and the specifications find, and cost a tenth of a run.
  bool models = true;
  /// Plants a bug that the checks must find: disks report syncs that they have not done.
  bool disks_lie = false;
  /// If false, only a client's event loop notices its deadlines. This is for tests of the checks.
  bool clients_have_timers = true;
  std::shared_ptr<const system_description> about;  ///< the system under test; null: the catalog
  std::function<void(const std::string&)> trace;    ///< if set, receives each line of the trace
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
  std::shared_ptr<const fitted_plan> plan = nullptr;   ///< see `scenario_limits`
  std::shared_ptr<const fitted_plan> steps = nullptr;  ///< see `scenario_limits`
  disk_model disks = disk_model::posix;
  bool crashes_first_starts = false;  ///< of all guests, and not only of strict ones
  place_learning learning = place_learning::nothing;
  bool explains = false;  ///< see `place_notes::events`
};

struct run_report {
  std::vector<violation> violations;
  sim::scenario scenario;
  std::map<fault_kind, std::uint64_t> fired;
  std::map<fault_kind, std::uint64_t> mattered;   ///< number of faults that changed something
  std::map<fault_kind, std::uint64_t> effective;  ///< see `fault_effects::effective`
  std::map<std::string, std::uint64_t> points;    ///< fault points, and how often they were reached
  probe_counts probed{};
  check_counts checks{};
  workload_counts clients;
  network_counts network;
  crash_counts crashes;  ///< of users' programs
  std::uint64_t trace_hash = 0;
  std::vector<std::uint64_t> checkpoints;  ///< filled if `run_options::checkpoints` is set
  std::vector<trace_mark> marks;           ///< filled if `run_options::mark_after` is set
  std::uint64_t events = 0;
  std::uint64_t actor_steps = 0;
  std::uint64_t elections = 0;
  std::uint64_t restarts = 0;
  std::uint64_t lost = 0;  ///< replicas without a disk, or that refuse to start from a damaged log
  std::uint64_t committed = 0;
  sim_duration simulated = 0;
  std::shared_ptr<run_record> record;   ///< null unless `run_options::record` is set
  bool judged = true;                   ///< false: `until_event` ended the run before it was judged
  std::string doubt;                    ///< why the run is inconclusive; empty if it is not
  std::vector<std::string> idle_steps;  ///< see idle_steps.hpp
  place_notes places = {};
  [[nodiscard]] bool ok() const { return violations.empty(); }
};

/// Returns the scenario that is drawn from these options.
[[nodiscard]] scenario scenario_of(const run_options& options);
/// Draws a scenario and runs it. Stops at the first violation.
[[nodiscard]] run_report run(const run_options& options);
/// Runs the given scenario. Only the limits and the trace settings of `options` apply.
[[nodiscard]] run_report run(const scenario& what, const run_options& options);

}  // namespace atomix::sim
