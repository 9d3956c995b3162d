// SPDX-License-Identifier: Apache-2.0
/// \file Runs many seeds independently, on a few threads.
#pragma once

#include "command_line/stopwatch.hpp"
#include "sim/run/divergence.hpp"
#include "sim/run/run.hpp"

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "tools/sim/sim_text.hpp"
#include "tools/sim/sim_totals.hpp"

namespace atomix::tools {

struct seed_range {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
  [[nodiscard]] std::uint64_t size() const { return last - first + 1; }
};

class campaign {
 public:
  /// `starting` is called with each seed before it is run, on the thread of the run.
  campaign(
      const sim_flags& flags,
      const sim::run_options& options,
      seed_range range,
      std::function<void(std::uint64_t)> starting);

  /// Returns the exit code. Violations go to standard output as they are found, progress to
  /// standard error.
  int carry_out();
  /// Returns the report of the first run that failed, if any.
  [[nodiscard]] const std::optional<sim::run_report>& failure() const { return failure_; }
  [[nodiscard]] bool was_interrupted() const { return is_interrupted_; }

 private:
  struct seed_outcome {
    sim::run_report report;
    double seconds = 0;
    std::optional<sim::divergence> parted;
  };

  void run_seeds();
  [[nodiscard]] sim::run_options options_for(std::uint64_t seed) const;
  /// Runs on any thread.
  [[nodiscard]] seed_outcome run(std::uint64_t seed) const;
  /// Returns false if this failure ends the campaign.
  [[nodiscard]] bool add(std::uint64_t seed, seed_outcome outcome);
  /// Notes and saves the progress, and draws it if standard error is a terminal.
  void show_progress(bool last);
  void note_progress() const;
  void draw_progress(double now, bool last) const;
  void load_progress();
  void save_progress() const;
  /// Reads saved progress. If the file is damaged or belongs to another campaign, prints that and
  /// returns false.
  [[nodiscard]] bool read_progress(std::istream& file);
  [[nodiscard]] std::string settings() const;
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
  std::vector<double> speeds_;  // see `show_totals`
  std::uint64_t next_;
  bool is_interrupted_ = false;  // a signal has ended the campaign
  std::optional<sim::run_report> failure_;
};

}  // namespace atomix::tools
