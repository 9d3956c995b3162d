// SPDX-License-Identifier: Apache-2.0
/// \file Many seeds, each on its own in one of a few threads.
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
  /// `starting` is told, on the thread of the run, which seed comes next.
  campaign(
      const sim_flags& flags,
      const sim::run_options& options,
      seed_range range,
      std::function<void(std::uint64_t)> starting);

  /// Returns the exit code. Violations go to standard output as they are found, progress to
  /// standard error if that is a terminal.
  int carry_out();
  /// The first failure, to look at closer.
  [[nodiscard]] const std::optional<sim::run_report>& failure() const { return failure_; }

 private:
  void work();
  /// None if there is nothing more to do.
  [[nodiscard]] std::optional<std::uint64_t> take_seed();
  void note(
      std::uint64_t seed,
      sim::run_report report,
      double took,
      const std::optional<sim::divergence>& parted);
  void report_failure(sim::run_report& report, const sim::run_options& options);
  /// On terminals only; also saves it.
  void show_progress(bool last);
  void draw_progress(double now, bool last) const;
  void load_progress();
  void save_progress() const;
  /// Nothing to go on from, or the file is damaged or of another campaign, which is said.
  [[nodiscard]] bool read_progress(std::istream& file);
  [[nodiscard]] std::string settings() const;
  /// Whether it must reach every probe: it is large, and no option restricts it.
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
  bool is_interrupted_ = false;  // by a signal
  bool has_failed_ = false;      // and ends for that: the next process does that seed again, early
  std::optional<stop_signals> signals_;
  std::set<std::uint64_t> under_way_;       // seeds that were begun and have not ended
  std::vector<std::uint64_t> interrupted_;  // the same of the process before; they come first
  std::optional<sim::run_report> failure_;
};

}  // namespace atomix::tools
