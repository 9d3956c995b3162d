// SPDX-License-Identifier: Apache-2.0
/// \file What one run tells a search about the places of its guests.
#pragma once

#include "sim/world/plans/placed_fault.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

/// What a run notes. None of these changes the run.
enum class place_learning : std::uint8_t {
  nothing,
  events,  ///< file calls, output and lines
  survey,  ///< also instructions and system calls, which is slow
};

/// What an instruction did when it was first seen. One without any of these is not worth a hold.
struct instruction_traits {
  static constexpr std::uint8_t calls = 1;
  static constexpr std::uint8_t accesses_memory = 2;  ///< other than its thread's stack
  static constexpr std::uint8_t is_atomic = 4;
  static constexpr std::uint8_t accesses_shared_mapping = 8;
};

struct crash_at_place {
  program_place at;
  placed_effect effect = placed_effect::kill;
};

struct place_sighting {
  std::uint64_t hits = 0;
  std::uint8_t traits = 0;
  /// The crash before, if the place was first seen in the recovery from it.
  std::optional<crash_at_place> cause = {};
};

struct fired_fault {
  std::size_t position = 0;  ///< among the placed faults of the scenario
  sim_time at = 0;
};

struct place_event {
  sim_time at = 0;
  std::string text;
  bool is_hold = false;
};

/// How far a run has come.
struct run_point {
  sim_time at = 0;
  /// The stops of all guests, with more weight for those that start. It is equal on all machines.
  std::uint64_t cost = 0;
};

/// The hash of something that a run has shown: see `run_features`.
using feature = std::uint32_t;

struct place_notes {
  std::map<std::string, std::map<program_place, place_sighting>> seen;  ///< by role
  std::vector<fired_fault> fired;                                       ///< by time
  std::set<std::string> files_without_places;
  /// Tells apart the failures of one claim, such as the line that must never come; may be empty.
  std::string place_of_failure;
  std::string line_of_failure;  ///< the same with its numbers
  bool has_spun = false;        ///< a thread has exceeded its `cpu_limit`
  /// If the run was asked to explain: placed faults, crashes, and what power cuts lost.
  std::vector<place_event> events;
  std::map<feature, run_point> features;  ///< each with its first appearance
  run_point ready;                        ///< where the faults began
  std::uint64_t cost = 0;                 ///< so far
};

}  // namespace atomix::sim
