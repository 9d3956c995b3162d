// SPDX-License-Identifier: Apache-2.0
/// \file What a campaign of our cluster prints and keeps of its seeds.
#pragma once

#include "command_line/stopwatch.hpp"
#include "sim/run/run.hpp"
#include "sim/testing/campaign/outcome.hpp"
#include "sim/testing/campaign/progress_file.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "tools/sim/sim_flags.hpp"

namespace atomix::tools {

class campaign {
 public:
  /// `starting` is called with each seed before it is run, in the process of the run.
  campaign(
      const sim_flags& flags,
      const sim::run_options& options,
      seed_range range,
      std::function<void(std::uint64_t)> starting);

  /// Returns the exit code. Violations go to standard output as they are found, progress to
  /// standard error.
  int carry_out();
  /// Returns the report of the first run that failed, if any, and if the flags ask for `--shrink`.
  [[nodiscard]] const std::optional<sim::run_report>& failure() const { return failure_; }
  [[nodiscard]] bool was_interrupted() const { return is_interrupted_; }

 private:
  void show_earlier_failures();
  [[nodiscard]] absl::Status run_seeds(testing::progress_file& saved);
  [[nodiscard]] testing::run_outcome run_in_child(std::uint64_t seed) const;
  [[nodiscard]] sim::run_options options_for(std::uint64_t seed) const;
  [[nodiscard]] testing::run_outcome run(std::uint64_t seed) const;
  /// Returns false if this failure ends the campaign.
  [[nodiscard]] bool add(std::uint64_t seed, testing::run_outcome outcome);
  void show_failure(std::uint64_t seed, testing::run_outcome outcome);
  void keep_failure(std::uint64_t seed);
  /// Notes the progress, and draws it if standard error is a terminal.
  void show_progress(bool last);
  void draw_progress(double now, bool last) const;
  /// Whether no option restricts the runs.
  [[nodiscard]] bool is_default_mix() const;
  [[nodiscard]] sim::decision verdict() const;

  const sim_flags& flags_;
  const sim::run_options& options_;
  seed_range range_;
  std::function<void(std::uint64_t)> starting_;
  std::size_t reported_ = 0;
  bool all_written_ = true;
  stopwatch watch_;
  double shown_at_ = 0;
  testing::totals sums_;
  std::vector<double> speeds_;   // see `show_totals`
  bool is_interrupted_ = false;  // a signal has ended the campaign, or nobody reads its output
  std::optional<sim::run_report> failure_;
};

}  // namespace atomix::tools
