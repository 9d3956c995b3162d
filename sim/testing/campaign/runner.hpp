// SPDX-License-Identifier: Apache-2.0
/// \file Runs the scenarios of one system, in this process.
#pragma once

#include "sim/run/run.hpp"
#include "sim/testing/campaign/outcome.hpp"
#include "sim/testing/campaign/tested_system.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>

namespace atomix::testing {

class runner {
 public:
  explicit runner(tested_system what);

  [[nodiscard]] const sim::system_description& about() const { return *options_.about; }
  [[nodiscard]] const tested_system& system() const { return system_; }
  /// Returns options for runs that must not count in the statistics.
  [[nodiscard]] sim::run_options plain_options() const;

  /// Takes from `how` the faults and the sizes that `draw` uses. Errors: invalid_argument.
  [[nodiscard]] absl::Status prepare(const options& how);
  [[nodiscard]] sim::scenario draw(std::uint64_t seed) const { return draw(seed, kinds()); }
  /// Requires: `some` is a subset of `kinds`.
  [[nodiscard]] sim::scenario draw(std::uint64_t seed, std::set<sim::fault_kind> some) const;
  /// Returns the kinds of faults that `draw` chooses from, unless there is a plan file.
  [[nodiscard]] const std::set<sim::fault_kind>& kinds() const { return options_.faults; }
  /// See `options::longest_fault`.
  [[nodiscard]] sim::sim_duration longest_fault() const { return options_.longest_fault; }
  /// Whether a plan file or the experiment's steps give faults.
  [[nodiscard]] bool has_plan() const { return options_.plan || options_.steps; }
  /// Returns what the sums of runs from `draw` show.
  [[nodiscard]] sim::evidence evidence_of_drawn(const totals& sums) const;
  /// Makes `run` write its trace to `path`. Errors: invalid_argument – the file cannot be written.
  [[nodiscard]] absl::Status write_trace(const std::string& path);
  void send_trace(std::function<void(const std::string&)> to) { options_.trace = std::move(to); }
  /// Makes `run` note places, and with `explains` also what the placed faults have done.
  void follow_places(sim::place_learning learning, bool explains) {
    options_.learning = learning;
    options_.explains = explains;
  }
  /// Makes `draw` aim some crashes at the first start of any guest.
  void crash_first_starts() { options_.crashes_first_starts = true; }
  /// A run may have several failures. Makes `run` return one that this accepts only if the run has
  /// no other.
  void accept(std::function<bool(const std::string& claim, const failure_name&)> these) {
    accepts_ = std::move(these);
  }

  [[nodiscard]] bool is_traced() const { return options_.trace != nullptr; }

  /// `calm_end`: see `sim::run_options`.
  [[nodiscard]] run_outcome run(const sim::scenario& what, bool calm_end = true);
  /// See `sim::branch_point`.
  [[nodiscard]] run_outcome run(const sim::scenario& trunk, const sim::branch_point& branch);
  /// Runs the scenario of the last `run` again, and returns how the run differs; empty if it does
  /// not.
  [[nodiscard]] std::string difference_of(const sim::scenario& what) const;

 private:
  [[nodiscard]] run_outcome outcome_of_run(const std::function<sim::run_report()>& carry_out);
  void choose_failure(run_outcome& outcome) const;

  std::function<bool(const std::string&, const failure_name&)> accepts_;
  tested_system system_;  // its sums are those of the current run
  sim::run_options options_;
  std::string list_of_faults_;
  sim::run_report last_;
};

}  // namespace atomix::testing
