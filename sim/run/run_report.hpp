// SPDX-License-Identifier: Apache-2.0
/// \file What one run has found and counted.
#pragma once

#include "sim/run/scenario/scenario.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/network/network.hpp"
#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/nodes/place_notes.hpp"
#include "sim/world/record/record.hpp"

#include <any>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

using named_counts = std::map<std::string, std::uint64_t>;
/// Counts by the name of their table. A campaign adds up those of its runs.
using count_tables = std::map<std::string, named_counts>;
/// The table of a system's totals. Test results show "elections" and "restarts", and take "calls",
/// "acknowledged", "failed" and "unknown" as further calls.
inline constexpr const char* totals_table = "totals";

struct run_report {
  std::vector<violation> violations;
  sim::scenario scenario;
  std::map<fault_kind, std::uint64_t> fired;
  std::map<fault_kind, std::uint64_t> mattered;   ///< number of faults that changed something
  std::map<fault_kind, std::uint64_t> effective;  ///< see `fault_effects::effective`
  count_tables tables;  ///< what the deployment has counted, for campaigns
  std::any details;     ///< the same in a type of its own, for callers that know the system
  network_counts network;
  crash_counts crashes;  ///< of users' programs
  std::uint64_t trace_hash = 0;
  std::vector<std::uint64_t> checkpoints;  ///< filled if `run_options::checkpoints` is set
  std::vector<trace_mark> marks;           ///< filled if `run_options::mark_after` is set
  std::uint64_t events = 0;
  std::uint64_t actor_steps = 0;
  sim_duration simulated = 0;
  std::shared_ptr<run_record> record;   ///< null unless `run_options::record` is set
  bool judged = true;                   ///< false: `until_event` ended the run before it was judged
  std::string doubt;                    ///< why the run is inconclusive; empty if it is not
  std::vector<std::string> idle_steps;  ///< see idle_steps.hpp
  place_notes places = {};
  [[nodiscard]] bool ok() const { return violations.empty(); }
};

}  // namespace atomix::sim
