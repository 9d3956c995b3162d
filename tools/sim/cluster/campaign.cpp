// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/cluster/campaign.hpp"

#include "command_line/output.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/divergence.hpp"
#include "sim/run/interruption.hpp"
#include "sim/testing/accidents/progress_watch.hpp"
#include "sim/testing/campaign/campaign_driver.hpp"

#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <unistd.h>

#include <chrono>
#include <iostream>
#include <utility>

#include "tools/sim/cluster/reports.hpp"
#include "tools/sim/cluster/run_text.hpp"
#include "tools/sim/cluster/totals_text.hpp"

namespace atomix::tools {
namespace {

// A campaign with at least this many runs, of at least this length, must reach every probe.
constexpr std::uint64_t probing_runs = 5'000;
constexpr sim::sim_duration probing_time = 20 * sim::second;

// The checks at the end of a run of hours take long.
constexpr std::chrono::minutes hang_limit{5};

bool is_bad(const testing::run_outcome& outcome) {
  return !outcome.ok() || !outcome.difference.empty();
}

}  // namespace

campaign::campaign(
    const sim_flags& flags,
    const sim::run_options& options,
    seed_range range,
    std::function<void(std::uint64_t)> starting)
    : flags_(flags), options_(options), range_(range), starting_(std::move(starting)) {}

int campaign::carry_out() {
  testing::progress_file saved{
      progress_place_of(flags_, range_, settings_text(flags_)), sums_, [this] {
        return sums_.failed_seeds.empty() || is_bad(run_in_child(sums_.failed_seeds.front()));
      }};
  if (const absl::Status loaded = saved.load(); !loaded.ok()) return refuse_sim(loaded);
  show_earlier_failures();
  if (const absl::Status ran = run_seeds(saved); !ran.ok())
    return refuse_sim(std::string{ran.message()}, exit_internal_error);
  show_progress(true);
  std::cout << show_totals(sums_, watch_.seconds(), speeds_);
  if (!flags_.checks) std::cout << show_checks(sums_);
  std::cout << show_absent_faults(flags_.faults, sums_);
  if (flags_.probes) std::cout << table_of_probes(sums_);
  if (flags_.checks) std::cout << table_of_checks(sums_);
  if (is_interrupted_) {
    std::cout << "interrupted after " << sums_.runs << " of " << range_.size() << " seeds; "
              << (flags_.progress_file.empty()
                      ? "use --progress FILE to continue an interrupted campaign"
                      : "the same command continues here")
              << "\n";
  }
  if (reported_ > flags_.reports_max) {
    std::cout << "  reports      of the first " << flags_.reports_max << " of " << reported_
              << " failures; --reports-max sets the limit\n";
  }
  if (!all_written_) return exit_internal_error;
  const sim::decision all = verdict();
  std::cout << show_gap(all);
  return verdict_code(all.answer);
}

bool campaign::is_default_mix() const {
  return options_.time >= probing_time && flags_.faults == "all" && flags_.focus == "random"
         && flags_.nodes == 0 && flags_.clients == 0 && !flags_.disks_lie && flags_.plan.empty();
}

sim::decision campaign::verdict() const {
  sim::evidence seen = evidence_of(sums_, options_, flags_.faults);
  seen.is_interrupted = is_interrupted_;
  // A check or probe that an option excludes, or that short runs cannot reach, proves nothing by
  // its absence.
  if (!is_default_mix() || !flags_.bug.empty()) return sim::decide(seen);
  seen.idle_checks = missing_checks(sums_);
  if (sums_.runs < probing_runs) return sim::decide(seen);
  std::string never;
  for (const std::size_t i : missing_probes(sums_))
    absl::StrAppend(&never, "\n    ", probe_name(i), ": ", probe_description(i));
  if (!never.empty()) {
    seen.gaps.push_back(
        {"these probes were never reached:" + never,
         "A campaign of this size reaches all. Find out which change keeps the runs away."});
  }
  return sim::decide(seen);
}

// The first ones are repeated, so that they are shown, reported and shrunk as without a break.
void campaign::show_earlier_failures() {
  for (const std::uint64_t seed : sums_.failed_seeds) {
    testing::run_outcome outcome = run_in_child(seed);
    if (is_bad(outcome) && !sim::is_interrupted()) show_failure(seed, std::move(outcome));
  }
  if (!flags_.report.empty()) reported_ = sums_.found;
}

testing::run_outcome campaign::run_in_child(std::uint64_t seed) const {
  return testing::try_in_child([&] { return run(seed); }, hang_limit);
}

absl::Status campaign::run_seeds(testing::progress_file& saved) {
  testing::campaign_steps steps;
  steps.run = [this](std::uint64_t i) {
    return run(range_.first + i);
  };
  bool has_stopped = false;
  steps.take = [&](std::uint64_t i, testing::run_outcome outcome) {
    has_stopped = !add(range_.first + i, std::move(outcome));
    return !has_stopped;
  };
  steps.on_wait = [this](std::uint64_t) {
    show_progress(false);
  };
  steps.gives_up = is_reader_gone;
  const testing::isolation where{flags_.jobs > 1 ? flags_.jobs : 0, hang_limit};
  absl::Status ran = testing::drive_campaign(range_.size(), where, steps, &saved);
  is_interrupted_ = sim::is_interrupted() || (!has_stopped && sums_.runs < range_.size());
  return ran;
}

sim::run_options campaign::options_for(std::uint64_t seed) const {
  sim::run_options options = options_;
  options.seed = seed;
  options.checkpoints = flags_.twice;
  return options;
}

testing::run_outcome campaign::run(std::uint64_t seed) const {
  starting_(seed);
  const stopwatch one;
  const sim::run_report report = sim::run(options_for(seed));
  testing::run_outcome outcome;
  outcome.seconds = one.seconds();
  outcome.sums = testing::totals_of(report, {});
  outcome.violations = report.violations;
  if (!report.ok()) outcome.found = report.violations.front();
  if (!flags_.twice) return outcome;
  const auto parted = sim::find_divergence(report.scenario, options_for(seed), report);
  if (parted && !sim::is_interrupted()) outcome.difference = parted->words();
  return outcome;
}

bool campaign::add(std::uint64_t seed, testing::run_outcome outcome) {
  if (is_bad(outcome)) {
    outcome.sums.found = 1;
    outcome.sums.inconclusive = 0;
    outcome.sums.failed_seeds = {seed};
  }
  sums_.add(outcome.sums);
  const double simulated = std::chrono::duration<double>{outcome.sums.simulated}.count();
  if (outcome.seconds > 0) speeds_.push_back(simulated / outcome.seconds);
  if (!is_bad(outcome)) return true;
  show_failure(seed, std::move(outcome));
  return !flags_.stop_at_first;
}

void campaign::show_failure(std::uint64_t seed, testing::run_outcome outcome) {
  if (outcome.died_in_step) {
    outcome.violations = {outcome.found};
  } else if (!outcome.ok()) {
    keep_failure(seed);
  }
  if (!outcome.difference.empty()) std::cout << "seed " << seed << ": " << outcome.difference;
  std::cout << "seed " << seed << ": VIOLATION\n"
            << show_violations(outcome.violations) << "  repeat with  "
            << how_to_repeat(flags_, seed) << std::endl;
}

// Only failures are run again with recording, so that the many other runs stay cheap.
void campaign::keep_failure(std::uint64_t seed) {
  sim::run_options again = options_for(seed);
  again.record = !flags_.report.empty() && reported_++ < flags_.reports_max;
  const bool is_shrunk = flags_.shrink && !failure_;
  if (!again.record && !is_shrunk) return;
  sim::run_report report = sim::run(again);
  if (sim::is_interrupted()) return;
  if (again.record && !write_reports(report, std::nullopt, options_for(seed), flags_))
    all_written_ = false;
  if (is_shrunk && !report.ok()) failure_ = std::move(report);
}

void campaign::show_progress(bool last) {
  testing::progress_watch::note(
      absl::StrFormat(
          "%d of %d seeds, %d with violations", sums_.runs, range_.size(), sums_.found));
  const double now = watch_.seconds();
  if (isatty(STDERR_FILENO) == 0 || (!last && now - shown_at_ < 0.5)) return;
  shown_at_ = now;
  draw_progress(now, last);
}

void campaign::draw_progress(double now, bool last) const {
  const double wall = now + static_cast<double>(sums_.wall_ms) / 1e3;
  const double simulated = std::chrono::duration<double>{sums_.simulated}.count();
  std::uint64_t faults = 0;
  for (const auto& [kind, count] : sums_.fired)
    faults += count;
  std::cerr << absl::StrFormat(
      "\r%d of %d seeds, %.1f runs/s, %.0f simulated s (%.0f times as fast), %d faults, %d found%s",
      sums_.runs,
      range_.size(),
      static_cast<double>(sums_.runs) / wall,
      simulated,
      simulated / wall,
      faults,
      sums_.found,
      last ? "\n" : "   ");
}

}  // namespace atomix::tools
