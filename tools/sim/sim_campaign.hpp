// SPDX-License-Identifier: Apache-2.0
/// \file Runs many seeds independently, on a few threads.
#pragma once

#include "sim/run/divergence.hpp"
#include "sim/run/run.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/os/stop_signals.hpp"
#include "tools/os/stopwatch.hpp"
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
  /// `starting` is called with each seed before it is played, on the thread of the run.
  campaign(
      const sim_flags& flags,
      const sim::run_options& options,
      seed_range range,
      std::function<void(std::uint64_t)> starting);

  /// Returns the exit code. Violations go to standard output as they are found, progress to
  /// standard error if that is a terminal.
  int carry_out();
  /// Returns the report of the first run that failed, if any.
  [[nodiscard]] const std::optional<sim::run_report>& failure() const { return failure_; }
  [[nodiscard]] bool was_interrupted() const { return is_interrupted_; }

 private:
  void work();
  /// Returns the next seed to play; nothing if the campaign is over.
  [[nodiscard]] std::optional<std::uint64_t> take_seed();
  void note(
      std::uint64_t seed,
      sim::run_report report,
      double took,
      const std::optional<sim::divergence>& parted);
  void report_failure(sim::run_report& report, const sim::run_options& options);
  /// Saves the progress, and shows it if standard error is a terminal.
  void show_progress(bool last);
  void draw_progress(double now, bool last) const;
  void load_progress();
  void save_progress() const;
  /// Reads saved progress. If the file is damaged or belongs to another campaign, prints that and
  /// returns false.
  [[nodiscard]] bool read_progress(std::istream& file);
  [[nodiscard]] std::string settings() const;
  /// Whether the campaign must reach every probe: it is large, and no option restricts it.
  [[nodiscard]] bool is_default_mix() const;
  [[nodiscard]] bool shows_too_little() const;
  [[nodiscard]] bool wants_all_probes() const;
  [[nodiscard]] bool reached_all_probes() const;

  const sim_flags& flags_;
  const sim::run_options& options_;
  seed_range range_;
  std::function<void(std::uint64_t)> starting_;
  std::atomic<std::size_t> reported_ = 0;
  std::atomic<bool> all_written_ = true;
  std::mutex writing_;
  std::mutex mutex_;  // guards what is below
  stopwatch watch_;
  double shown_at_ = 0;
  campaign_totals sums_;
  std::uint64_t next_;
  bool stop_ = false;
  bool is_interrupted_ = false;  // a signal has ended the campaign
  // A failure has ended the campaign; a resumed one plays that seed again early.
  bool has_failed_ = false;
  std::optional<stop_signals> signals_;
  std::set<std::uint64_t> under_way_;  // seeds that were begun and have not ended
  // Seeds that the previous process left unfinished; they come first.
  std::vector<std::uint64_t> interrupted_;
  std::optional<sim::run_report> failure_;
};

}  // namespace atomix::tools
