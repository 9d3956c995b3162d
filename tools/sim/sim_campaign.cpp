// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/sim_campaign.hpp"

#include "command_line/output.hpp"
#include "command_line/verdict_codes.hpp"
#include "sim/run/campaign_loop.hpp"
#include "sim/run/interruption.hpp"
#include "sim/testing/accidents/progress_watch.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include <condition_variable>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <mutex>
#include <sstream>
#include <thread>
#include <utility>

#include "tools/sim/sim_report.hpp"

namespace atomix::tools {
namespace {

// A campaign with at least this many runs, of at least this length, must reach every probe.
constexpr std::uint64_t probing_runs = 5'000;
constexpr sim::sim_duration probing_time = 20 * sim::second;

// One in this many runs is also judged by the checker's models.
constexpr std::uint64_t runs_per_second_opinion = 4;

// An edited plan makes another campaign, although its path is the same.
std::string checksum_of_plan(const std::string& path) {
  if (path.empty()) return {};
  std::ifstream file{path, std::ios::binary};
  std::ostringstream text;
  text << file.rdbuf();
  return absl::StrCat(" # plan ", absl::Hex(crc32c(text.str())));
}

bool read_totals(const std::string& line, testing::totals& into) {
  try {
    nlohmann::json::parse(line).get_to(into);
    return true;
  } catch (const nlohmann::json::exception&) {
    return false;
  }
}

// Returns the new name of the file, or nothing if it could not be renamed.
std::optional<std::string> set_aside(const std::string& path) {
  std::error_code error;
  std::string aside = path + ".old";
  for (unsigned number = 2; std::filesystem::exists(aside, error); ++number)
    aside = absl::StrCat(path, ".old", number);
  std::filesystem::rename(path, aside, error);
  return error ? std::nullopt : std::optional{aside};
}

}  // namespace

campaign::campaign(
    const sim_flags& flags,
    const sim::run_options& options,
    seed_range range,
    std::function<void(std::uint64_t)> starting)
    : flags_(flags),
      options_(options),
      range_(range),
      starting_(std::move(starting)),
      next_(range.first) {}

int campaign::carry_out() {
  load_progress();
  note_progress();
  run_seeds();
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
  return options_.time >= probing_time && flags_.faults == "all" && !options_.focus
         && flags_.nodes == 0 && flags_.clients == 0 && !flags_.disks_lie && flags_.plan.empty();
}

sim::decision campaign::verdict() const {
  sim::evidence seen = evidence_of(sums_, options_, flags_.faults);
  seen.is_interrupted = is_interrupted_;
  // A probe that an option excludes, or that short runs cannot reach, proves nothing by its
  // absence.
  if (sums_.runs < probing_runs || !is_default_mix() || !flags_.bug.empty())
    return sim::decide(seen);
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

void campaign::run_seeds() {
  const auto seed_of = [first = next_](std::uint64_t i) {
    return first + i;
  };
  std::mutex mutex;
  std::condition_variable has_ended;
  std::map<std::uint64_t, seed_outcome> ended;
  std::map<std::uint64_t, std::jthread> threads;
  const std::uint64_t left = range_.size() - std::min(range_.size(), next_ - range_.first);
  sim::campaign_loop<seed_outcome> all{left, std::max(flags_.jobs, 1U), {}, {}, {}};
  all.start = [&](std::uint64_t i) {
    is_interrupted_ = is_interrupted_ || sim::is_interrupted() || is_reader_gone();
    if (is_interrupted_) return absl::CancelledError();
    threads.try_emplace(i, [&, i] {
      seed_outcome outcome = run(seed_of(i));
      const std::lock_guard guard{mutex};
      ended.emplace(i, std::move(outcome));
      has_ended.notify_one();
    });
    return absl::OkStatus();
  };
  all.wait = [&](std::uint64_t /*first*/) {
    std::unique_lock lock{mutex};
    has_ended.wait(lock, [&ended] { return !ended.empty(); });
    auto one = ended.extract(ended.begin());
    threads.erase(one.key());
    return std::pair{one.key(), std::move(one.mapped())};
  };
  bool has_stopped = false;
  all.take = [&](std::uint64_t i, seed_outcome outcome) {
    if (sim::is_interrupted()) {
      is_interrupted_ = true;
      return false;  // the run may have been cut short, so a campaign that continues repeats it
    }
    has_stopped = !add(seed_of(i), std::move(outcome));
    return !has_stopped;
  };
  all.run().IgnoreError();
  if (!has_stopped) save_progress();
}

sim::run_options campaign::options_for(std::uint64_t seed) const {
  sim::run_options options = options_;
  options.seed = seed;
  options.checkpoints = flags_.twice;
  // The seed alone decides whether the models judge too, so that a campaign is repeatable.
  options.models = seed % runs_per_second_opinion == 0;
  return options;
}

campaign::seed_outcome campaign::run(std::uint64_t seed) const {
  starting_(seed);
  const stopwatch one;
  seed_outcome outcome{sim::run(options_for(seed)), one.seconds(), {}};
  if (flags_.twice)
    outcome.parted =
        sim::find_divergence(outcome.report.scenario, options_for(seed), outcome.report);
  return outcome;
}

bool campaign::add(std::uint64_t seed, seed_outcome outcome) {
  sim::run_report& report = outcome.report;
  const bool is_bad = !report.ok() || outcome.parted;
  const bool ends = is_bad && flags_.stop_at_first;
  if (ends) save_progress();  // a campaign that continues begins with this seed
  ++next_;
  testing::totals one = totals_of(report);
  if (outcome.parted) {
    one.found = 1;
    one.failed_seeds = {seed};
  }
  sums_.add(one);
  speeds_.push_back(static_cast<double>(report.simulated) / 1e9 / outcome.seconds);
  // Only failures are run again with recording, so that the many other runs stay cheap.
  if (!report.ok() && !flags_.report.empty() && reported_++ < flags_.reports_max) {
    sim::run_options again = options_for(seed);
    again.record = true;
    report.record = sim::run(report.scenario, again).record;
    if (!sim::is_interrupted() && !write_reports(report, std::nullopt, options_for(seed), flags_))
      all_written_ = false;
  }
  if (is_bad) {
    if (outcome.parted) std::cout << "seed " << seed << ": " << outcome.parted->words();
    std::cout << "seed " << seed << ": VIOLATION\n"
              << show_violations(report.violations) << "  repeat with  "
              << how_to_repeat(flags_, seed) << std::endl;
    if (!failure_ && !report.ok()) failure_ = std::move(report);
  }
  if (!ends) show_progress(false);
  return !ends;
}

void campaign::note_progress() const {
  testing::progress_watch::note(
      absl::StrFormat(
          "%d of %d seeds, %d with violations", sums_.runs, range_.size(), sums_.found));
}

void campaign::show_progress(bool last) {
  note_progress();
  const bool terminal = isatty(STDERR_FILENO) != 0;
  const double now = watch_.seconds();
  if (!last && now - shown_at_ < (terminal ? 0.5 : 10)) return;
  shown_at_ = now;
  if (terminal) draw_progress(now, last);
  if (!last) save_progress();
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

std::string campaign::settings() const {
  return absl::StrCat(
      "atomix sim --seeds ",
      range_.first,
      "..",
      range_.last,
      settings_text(flags_),
      flags_.twice ? " --twice" : "",
      checksum_of_plan(flags_.plan));
}

// The file has the settings, the totals and the next seed.
void campaign::save_progress() const {
  if (flags_.progress_file.empty()) return;
  testing::totals until_now = sums_;
  until_now.wall_ms += static_cast<std::uint64_t>(watch_.seconds() * 1e3);
  const std::string fresh = flags_.progress_file + ".new";
  std::ofstream file{fresh};
  file << settings() << "\n" << nlohmann::json(until_now).dump() << "\n" << next_ << "\n";
  file.close();
  if (!file || std::rename(fresh.c_str(), flags_.progress_file.c_str()) != 0)
    std::cerr << "atomix sim: cannot write " << flags_.progress_file << "\n";
}

void campaign::load_progress() {
  std::ifstream file{flags_.progress_file};
  if (flags_.progress_file.empty() || !file) return;
  if (read_progress(file)) {
    std::cerr << "atomix sim: " << flags_.progress_file << " has the results of " << sums_.runs
              << " seeds; they are not played again.\n";
    return;
  }
  std::cerr << "Starting from the beginning.\n";
  // The file may be a user's, or hours of another campaign.
  const bool is_ordinary = std::filesystem::is_regular_file(flags_.progress_file);
  if (const auto aside = is_ordinary ? set_aside(flags_.progress_file) : std::nullopt)
    std::cerr << "atomix sim: the file is kept as " << *aside << "\n";
  sums_ = {};
  next_ = range_.first;
}

bool campaign::read_progress(std::istream& file) {
  std::string known;
  std::string sums;
  std::getline(file, known);
  std::getline(file, sums);
  if (known != settings() && known.starts_with("atomix sim ")) {
    std::cerr << "atomix sim: " << flags_.progress_file << " belongs to another campaign (" << known
              << "). ";
    return false;
  }
  if (known != settings() || !read_totals(sums, sums_) || !(file >> next_)) {
    std::cerr << "atomix sim: " << flags_.progress_file << " is damaged. ";
    return false;
  }
  return true;
}

}  // namespace atomix::tools
