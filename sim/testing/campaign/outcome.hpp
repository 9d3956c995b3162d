// SPDX-License-Identifier: Apache-2.0
/// \file The outcome of one run, as its campaign gets it, possibly from a child process.
#pragma once

#include "sim/testing/campaign/child_pool.hpp"
#include "sim/testing/campaign/totals.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/nodes/place_notes.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix::testing {

// The names of the violations that only a run in a child process can find.
inline constexpr const char* crash_check = "crash";
inline constexpr const char* hang_check = "endless loop";
inline constexpr const char* expectation_check = "test assertion";

/// What a failure is called in a summary, and in `known`.
struct failure_name {
  std::string title;       ///< the claim, and the place if there is one
  std::string in_full;     ///< the same with its message and numbers
  bool has_place = false;  ///< only the failures of guests have one
};

[[nodiscard]] failure_name name_of_failure(const std::string& claim, const sim::place_notes& at);

[[nodiscard]] finding finding_of(const sim::violation& v);

struct run_outcome {
  sim::violation found;  ///< its property is empty if the run passed
  std::uint64_t trace_hash = 0;
  totals sums;
  std::string difference;  ///< how a second run differed; empty: it did not, or there was none
  std::optional<std::uint64_t> died_in_step;  ///< see `accident::step`
  const char* survived = nullptr;             ///< see `accident::what`: the child went on after it
  sim::place_notes places;
  std::vector<sim::violation> violations;  ///< all of the run; empty if it has died
  double seconds = 0;                      ///< the real time that it took
  std::vector<failure_name> others;        ///< the failures of the run besides `found`
  bool is_branch = false;                  ///< it has begun at a checkpoint
  bool is_accepted = false;                ///< see `runner::accept`. A child does not send it

  [[nodiscard]] failure_name name() const { return name_of_failure(found.property, places); }
  [[nodiscard]] bool ok() const { return found.property.empty(); }
  /// Whether it violates the same claim at the same place. Requires: `other` has failed.
  [[nodiscard]] bool fails_like(const run_outcome& other) const {
    return found.property == other.found.property
           && places.place_of_failure == other.places.place_of_failure;
  }
};

/// Executes a run in a child, and serializes its outcome for the parent.
[[nodiscard]] std::string answer_of(const std::function<run_outcome()>& run_one);
/// Returns the outcome that a child has sent, or one that describes how the child died.
[[nodiscard]] run_outcome outcome_of(const child_end& end);
/// Executes one run in a child, and suppresses its standard error. Returns `otherwise` if no child
/// can start.
[[nodiscard]] run_outcome try_in_child(
    const std::function<run_outcome()>& run_one,
    std::chrono::milliseconds hang_limit,
    const run_outcome& otherwise = {});

}  // namespace atomix::testing
