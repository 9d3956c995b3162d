// SPDX-License-Identifier: Apache-2.0
/// \file A campaign that learns where unmodified programs go, and aims faults at those places. It
/// goes on after a failure, and groups what it finds. See docs/use/search.md.
///
///     const auto r = atomix::testing::search(my_system, {.jobs = 4}, {.budget = 5min});
///     ASSERT_TRUE(r.ok()) << r;
#pragma once

#include "sim/testing/testing.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <string>
#include <vector>

namespace atomix::testing {

/// The settings of `search`, beside those of `options`.
struct search_options {
  /// The search ends with the first run that ends after so much real time. 0: only `runs` ends it.
  /// Shrinking follows, and takes at most `options::shrink_time` for all groups together.
  std::chrono::milliseconds budget{60'000};
  std::uint64_t runs = 0;       ///< the most runs; 0: no limit. `options::runs` is not used
  bool aims = true;             ///< false: runs the ordinary seeds, as `check` does
  bool stops_at_first = false;  ///< at the first failure that is not known
  /// Titles of groups, or regular expressions for whole words of them. A failure that matches one,
  /// with or without its numbers, is counted and does not fail the test.
  std::vector<std::string> known = {};
  std::string name = "search";  ///< of the system, for the files below
  std::string report = {};      ///< a directory for index.html, and a page for each group
  std::string json_file = {};   ///< where the result is written as JSON; empty: nowhere
  std::string junit_file = {};  ///< where it is written as JUnit XML; empty: nowhere
  /// If set, this is asked after each run. True ends the search, which then does not pass.
  std::function<bool()> is_interrupted = {};
  std::size_t reports_max = SIZE_MAX;  ///< only so many groups, the first ones, get a page
  /// A directory that keeps what the search has learnt. The next search goes on from there, with
  /// new seeds. Empty: nothing is kept.
  std::string corpus = {};
};

/// How far a search had come at some moment.
struct search_progress {
  std::chrono::milliseconds real_time{0};  ///< since its start
  std::chrono::milliseconds cpu_time{0};   ///< of all jobs together
  std::uint64_t runs = 0;                  ///< that had ended
  std::uint64_t known_places = 0;          ///< that some run had reached
  std::uint64_t hit_places = 0;            ///< at which an aimed fault had fired
  std::uint64_t kept_runs = 0;             ///< that have shown something new, and may be extended
  std::uint64_t branches = 0;              ///< runs that began at a checkpoint
};

/// The failed runs that violate one claim at one place.
struct failure_group {
  /// The claim and the place, such as "guests do not crash: db: SIGSEGV in flush". Numbers in a
  /// line of output are replaced by "#". The title of a known group is its pattern.
  std::string title;
  bool is_known = false;   ///< see `search_options::known`
  std::uint64_t runs = 0;  ///< that have failed in this way
  search_progress first;   ///< the search at its first failure
  /// That failure: `found`, `seed`, `cause`, `repro`, `repro_file`, `again` and `report` are set,
  /// and after shrinking also `smallest` and `shown`.
  result example;
  /// The first eight different messages of its failures, and the number of runs with each.
  std::map<std::string, std::uint64_t> messages = {};
};

/// The outcome of a search. Use it as `ASSERT_TRUE(result.ok()) << result;`
struct search_result {
  std::vector<failure_group> groups;  ///< in the order in which they were found
  /// The sums of all runs. Its `found` is set for a wrong option, and if the runs show too little.
  result overall;
  std::vector<search_progress> progress;  ///< a few hundred moments at most; the last is the end

  /// True if the test passed: all groups are known, and the runs show enough.
  [[nodiscard]] bool ok() const;
  /// Describes each group, beginning with its cause, and then the sums.
  [[nodiscard]] std::string text() const;
};

/// Prints `search_result::text`.
std::ostream& operator<<(std::ostream& out, const search_result& r);

/// Executes runs in child processes until the budget is used, and prints its progress to the
/// standard error. The same options give the same runs in the same order, for any `options::jobs`.
/// A seed does not name a run, so each group gets a scenario file in `options::directory`.
///
/// ATOMIX_REPLAY=FILE runs only that file, as in `check`. ATOMIX_JOBS sets `options::jobs`, and
/// ATOMIX_REPORT `search_options::report`.
[[nodiscard]] search_result search(
    const experiment_maker& what, const options& how = {}, const search_options& limits = {});

}  // namespace atomix::testing
