// SPDX-License-Identifier: Apache-2.0
/// \file What came out of a run, or of many.
#pragma once

#include "sim/testing/plan.hpp"

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace atomix::testing {

/// The claim of a finding that says: no check has failed, but no run shows enough.
inline constexpr const char* inconclusive_claim = "unknown verdict";
/// The claim of a finding that says: a declared model saw no successful call in any run.
inline constexpr const char* unused_model_claim = "model without calls";
/// The claim of a finding that says: a claim of `sometimes` held in no run.
inline constexpr const char* sometimes_claim = "sometimes";

/// A violation of a claim or of a check.
struct finding {
  /// The claim, or one of the simulator's own checks: "linearizability". If that was renamed, this
  /// is its first name, so that programs can go on comparing it.
  std::string claim;
  std::string sentence;            ///< what was seen
  std::string where;               ///< replica or client
  std::chrono::nanoseconds at{0};  ///< since the start of the run
  std::string check = {};          ///< the present name of a check that was renamed, for people
};

/// Sums over all runs.
struct tally {
  std::uint64_t calls = 0;                      ///< commands and queries of handles
  std::uint64_t acknowledged = 0;               ///< calls that succeeded
  std::uint64_t failed = 0;                     ///< for sure
  std::uint64_t unknown = 0;                    ///< may have happened
  std::uint64_t elections = 0;                  ///< terms in which a leader was elected
  std::uint64_t restarts = 0;                   ///< of replicas
  std::map<std::string, std::uint64_t> faults;  ///< how often each kind changed something
  std::chrono::nanoseconds simulated{0};        ///< the virtual time that has passed
  /// How often each claim of `context::sometimes` held; 0: never.
  std::map<std::string, std::uint64_t> sometimes = {};
  /// For the object or pattern of each declared model: its calls that returned ok; 0: none.
  std::map<std::string, std::uint64_t> checked_calls = {};
  /// What is probably a mistake in the test, but does not fail it.
  std::set<std::string> warnings = {};
  /// The kinds of faults that a run planned or the options name. Those that `faults` lacks never
  /// changed anything.
  std::set<std::string> planned_faults = {};
};

/// The outcome of a test. Use it as `ASSERT_TRUE(result.ok()) << result;`
struct result {
  std::optional<finding> found;  ///< the violation; absent if the test passed
  std::uint64_t runs = 0;        ///< how many were played
  std::uint64_t seed = 0;        ///< of the last run: the one that failed, if one did
  std::uint64_t trace_hash = 0;  ///< of that run: equal in every process and on every computer
  tally sums;                    ///< calls and faults of all runs
  // If one failed and was made small:
  std::optional<plan> smallest;  ///< the failing plan after shrinking
  std::optional<finding> shown;  ///< by `smallest`: the same claim
  std::string repro;             ///< for `replay`: needs no seed to be drawn from
  std::string repro_file;        ///< where it was written; empty: it was not
  /// The page to open in a browser, if ATOMIX_REPORT asked for one; or why there is none.
  std::string report = {};
  /// Commands for a shell that play the last run again, and what it was shrunk to, each below a
  /// line that says which. Empty for a plan that was drawn elsewhere.
  std::string again = {};
  std::uint64_t inconclusive =
      0;                    ///< runs with too few successful calls, or a step that hit nobody
  bool is_real = false;     ///< it ran on real processes
  bool has_cluster = true;  ///< false after `experiment::without_cluster`

  /// True if the test passed: nothing was found.
  [[nodiscard]] bool ok() const { return !found.has_value(); }
  /// What was found, in how many calls and faults it shows, and how to see it again.
  [[nodiscard]] std::string text() const;
};

/// Prints `result::text`, so that a failed assertion shows how to repeat the run.
std::ostream& operator<<(std::ostream& out, const result& r);

}  // namespace atomix::testing
