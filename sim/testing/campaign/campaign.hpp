// SPDX-License-Identifier: Apache-2.0
/// \file A campaign: the runs of one experiment, which add up to one result.
#pragma once

#include "sim/testing/accidents/progress_watch.hpp"
#include "sim/testing/accidents/run_watch.hpp"
#include "sim/testing/campaign/child_pool.hpp"
#include "sim/testing/campaign/environment.hpp"
#include "sim/testing/campaign/runner.hpp"
#include "sim/testing/campaign/shrinking.hpp"
#include "sim/testing/campaign/verdicts.hpp"
#include "sim/testing/result.hpp"
#include "sim/world/record/record.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::testing {

/// A campaign runs nothing more after a violation or a usage error.
class campaign {
 public:
  explicit campaign(tested_system what, const isolation& where = {});

  [[nodiscard]] bool is_over() const { return result_.found.has_value(); }
  /// Ends the campaign with the finding "options", unless `valid` is ok.
  void require(const absl::Status& valid);
  void write_trace(const environment& chosen);

  /// These return a scenario, or nothing after a usage error.
  [[nodiscard]] std::optional<sim::scenario> draw(const options& how);
  [[nodiscard]] std::optional<sim::scenario> read(std::string_view repro);
  /// Whether `repro` belongs to another experiment of the same test. A test may check several.
  [[nodiscard]] bool is_for_another(const std::string& repro) const;

  /// Runs `what` once, in this process. `name` and `command` are printed if the test dies.
  void run(const sim::scenario& what, const std::string& name, const std::string& command);
  /// Runs the seeds of the chosen shard until one fails. That one is run again, and shrunk.
  /// With `compares_first`, the first seed is run twice in any case.
  void run_seeds(const options& how, const environment& chosen, bool compares_first);
  /// Shrinks the last run, if it has failed and `how` asks for that. `command` repeats it.
  void shrink_failure(const options& how, const std::string& command);

  /// Gives the verdict on a scenario that `run` has got.
  void judge_scenario();
  /// Gives the verdict on runs that this campaign has drawn.
  void judge_seeds(extent scope);

  /// Stores the last run in the result as a repro. This is for failures that RapidCheck shrinks.
  void keep_repro();
  /// Adds to the result the commands that replay the last run and its shrunk version.
  void tell_again(const environment& chosen);
  /// Adds to the result the command that reruns the test. For tests that choose their own scenario.
  void tell_again();
  /// Replays the smallest failure, or else the last run, and writes its report to `directory`.
  /// With `adds_whole_run`, the run that was shrunk gets a report too, which links to the other.
  void write_report(const std::string& directory, bool adds_whole_run);

  [[nodiscard]] result take() { return std::move(result_); }

 private:
  void watch_seed(const char* verb, std::uint64_t seed, const std::string& more = {});
  [[nodiscard]] run_outcome run_seed(std::uint64_t seed, bool compares);
  void add(std::uint64_t seed, run_outcome outcome);
  void show_sums();
  [[nodiscard]] bool reads_known_files(std::uint64_t seed);
  void run_without_faults(std::uint64_t seed);
  void compare_host_files();
  [[nodiscard]] std::string calls_of(const failure& shown) const;
  void write_repro(const std::string& directory);
  [[nodiscard]] sim::run_record record_of(const failure& shown) const;
  [[nodiscard]] std::string write_pages(const std::string& directory, bool adds_whole_run) const;
  [[nodiscard]] std::string stamp() const;
  void tell(const std::string& what, const std::string& variable, const std::string& value);

  isolation where_;
  fork_turn turn_;
  runner runs_;
  run_watch watch_;
  progress_watch progress_{"preparing the first run"};
  std::vector<std::string> host_files_;  // of the scenario file that was read
  failure last_;                         // the last run that was executed; it may have passed
  std::optional<failure> smallest_;
  totals sums_;
  result result_;
  std::string command_;  // the command that replays the run
};

/// What `check` does in the simulated world, with the choices of its variables.
[[nodiscard]] result simulate(tested_system what, const options& how, environment chosen);

}  // namespace atomix::testing
