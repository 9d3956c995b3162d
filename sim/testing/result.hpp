// SPDX-License-Identifier: Apache-2.0
/// \file The result of one run, or of many.
#pragma once

#include "sim/testing/plan.hpp"

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::testing {

/// The `finding::claim` if no check has failed, but something that was asked for was not checked.
inline constexpr const char* inconclusive_claim = "unknown verdict";
/// The `finding::claim` if a declared model saw no successful call in any run.
inline constexpr const char* unused_model_claim = "model without calls";
/// The `finding::claim` if a claim of `sometimes` held in no run.
inline constexpr const char* sometimes_claim = "sometimes";

/// A violation of a claim or of a check.
struct finding {
  std::string claim;               ///< or one of the simulator's own checks: "linearizability"
  std::string sentence;            ///< what was seen
  std::string where;               ///< replica or client
  std::chrono::nanoseconds at{0};  ///< since the start of the run
  std::string remedy = {};         ///< if the verdict is unknown: what to do about it
};

/// Sums over all runs.
struct tally {
  std::uint64_t calls = 0;                      ///< commands and queries of handles
  std::uint64_t acknowledged = 0;               ///< calls that succeeded
  std::uint64_t failed = 0;                     ///< calls that certainly had no effect
  std::uint64_t unknown = 0;                    ///< calls that may have taken effect
  std::uint64_t elections = 0;                  ///< terms in which a leader was elected
  std::uint64_t restarts = 0;                   ///< of replicas
  std::map<std::string, std::uint64_t> faults;  ///< how often each kind changed something
  std::chrono::nanoseconds simulated{0};        ///< the virtual time that has passed
  /// How often each claim of `context::sometimes` held; 0: never.
  std::map<std::string, std::uint64_t> sometimes = {};
  /// For the object or pattern of each declared model: its calls that returned ok; 0: none.
  std::map<std::string, std::uint64_t> checked_calls = {};
  /// The first few objects that got calls, and are neither checked nor `experiment::unchecked`.
  std::vector<std::string> objects_without_model = {};
  /// What is probably a mistake in the test, but does not fail it.
  std::set<std::string> warnings = {};
  /// The kinds of faults that a run planned or the options name. Kinds that are missing from
  /// `faults` never changed anything.
  std::set<std::string> planned_faults = {};
  std::uint64_t crashes = 0;                ///< kills and power cuts of programs that use files
  std::uint64_t crashes_in_file_calls = 0;  ///< those that interrupted a file call
  std::uint64_t lossy_power_cuts = 0;       ///< power cuts that changed a file or a name
  /// For nodes with a `command`: their "starts", "stops", "clock reads" and "stops for the clock".
  std::map<std::string, std::uint64_t> guests = {};
  /// The system calls that guests have made, and that are not modelled.
  std::map<std::string, std::uint64_t> missing_system_calls = {};
  /// The files of the host that guests have read, as "CHECKSUM PATH", and in how many lives.
  std::map<std::string, std::uint64_t> host_files = {};
  /// For each assertion of guests, and each test command: how often it was "reached", "passed" and
  /// "failed". "required" is there if it must pass in some run, and "known" if it is excused.
  std::map<std::string, std::map<std::string, std::uint64_t>> assertions = {};
};

/// The outcome of a test. Use it as `ASSERT_TRUE(result.ok()) << result;`
struct result {
  std::optional<finding> found;  ///< a violation or a gap; absent if the test passed
  std::uint64_t runs = 0;        ///< how many were executed
  std::uint64_t seed = 0;        ///< of the last run: the one that failed, if one did
  std::uint64_t trace_hash = 0;  ///< of that run: equal in every process and on every host
  tally sums;                    ///< calls and faults of all runs
  // The next four fields are set if a run failed and was shrunk.
  std::optional<plan> smallest;  ///< the failing plan after shrinking
  std::optional<finding> shown;  ///< the violation of `smallest`, with the same claim
  std::string repro;       ///< the plan as text for `replay`; independent of how seeds are drawn
  std::string repro_file;  ///< where it was written; empty: it was not
  /// The page to open in a browser, if ATOMIX_REPORT asked for one; or why there is none.
  std::string report = {};
  /// Shell commands that repeat the last run and its shrunk version, each with a caption. Empty for
  /// a plan that was drawn elsewhere.
  std::string again = {};
  std::uint64_t inconclusive =
      0;                 ///< runs with too few successful calls, or with a step that had no target
  bool is_real = false;  ///< it ran on real processes
  bool has_cluster = true;  ///< false after `experiment::without_cluster`
  /// Whether the failure also happens on a disk like ext4. Absent unless it happened on the disk
  /// "posix", after a power cut that changed files.
  std::optional<bool> happens_on_ext4 = {};
  /// For a failure that a search has aimed at: which threads were held where, which nodes crashed
  /// where, and which writes were lost.
  std::string cause = {};
  /// The last calls of `smallest` and their answers, a line each. Only for a test with a cluster.
  std::string calls = {};

  /// True if the test passed: all that was asked for was checked, and nothing was found.
  [[nodiscard]] bool ok() const { return !found.has_value(); }
  /// True if the test has not passed although no check has failed: see docs/use/campaigns.md.
  [[nodiscard]] bool is_unknown() const;
  /// Describes the finding, the number of calls and faults that show it, and how to reproduce it.
  [[nodiscard]] std::string text() const;
};

/// Prints `result::text`, so that a failed assertion shows how to repeat the run.
std::ostream& operator<<(std::ostream& out, const result& r);

}  // namespace atomix::testing
