// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/search_loop.hpp"

#include "sim/run/interruption.hpp"
#include "sim/testing/accidents/progress_watch.hpp"
#include "sim/testing/campaign/campaign_driver.hpp"
#include "sim/testing/campaign/real_stopwatch.hpp"
#include "sim/testing/search/failure_groups.hpp"
#include "sim/testing/search/family_checkpoints.hpp"
#include "sim/testing/search/planner.hpp"
#include "sim/testing/search/result_files.hpp"
#include "sim/testing/search/search_verdict.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <utility>

namespace atomix::testing {
namespace {

// A run is drawn from what this many earlier runs have learnt. The lag lets jobs overlap, and does
// not depend on their number.
std::uint64_t teachers_of(std::uint64_t run) {
  constexpr std::uint64_t lag_max = 64;
  return run - std::min(run / 2, lag_max);
}

struct lesson {
  planned_run run;
  sim::place_notes notes;
  bool has_passed = false;
};

class search_loop {
 public:
  search_loop(
      tested_system what,
      const options& how,
      const search_options& limits,
      std::optional<shard_identity> shard)
      : how_(how),
        limits_(limits),
        shard_(std::move(shard)),
        runs_(std::move(what)),
        where_{std::max<std::size_t>(how.jobs, 1)} {
    where_.hang_limit = hang_limit_of(where_, runs_.about());
    found_.overall.has_cluster = runs_.about().has_cluster;
    if (limits.aims) runs_.crash_first_starts();
    require(prepare(runs_.system()));
  }

  search_result take() && {
    if (!found_.overall.ok()) return std::move(found_);
    run_all();
    save_corpus();
    if (!sums_.excused_seeds.empty() && !is_interrupted())
      run_without_faults(sums_.excused_seeds.front());
    note_progress();
    groups_.finish();
    found_.groups = groups_.groups();
    give_verdict();
    require(write_record_of_shard(!is_interrupted() && !has_failed_to_run()));
    require(write_result_files(found_, limits_));
    return std::move(found_);
  }

 private:
  [[nodiscard]] absl::Status prepare(const tested_system& system) {
    if (!system.mistake.empty()) return absl::InvalidArgumentError(system.mistake);
    if (limits_.budget.count() <= 0 && limits_.runs == 0)
      return absl::InvalidArgumentError("a search needs a budget or a number of runs");
    if (!limits_.corpus.empty() && !limits_.aims)
      return absl::InvalidArgumentError("only a search that aims has a corpus");
    absl::Status valid = runs_.prepare(how_);
    if (valid.ok()) valid = groups_.prepare();
    if (valid.ok()) valid = prepare_result_files(limits_, how_.directory);
    if (valid.ok()) valid = write_results_so_far();
    if (valid.ok() && limits_.aims) valid = prepare_planner();
    return valid.ok() && system.prepare ? system.prepare() : valid;
  }

  [[nodiscard]] absl::Status prepare_planner() {
    absl::StatusOr<search_memory> earlier =
        limits_.corpus.empty() ? search_memory{} : read_corpus_file(limits_.corpus);
    if (!earlier.ok()) return earlier.status();
    skipped_seeds_ = earlier->used_seeds;
    planner_.emplace(runs_, *std::move(earlier));
    // A directory that cannot be written must show before the budget is spent.
    return write_corpus();
  }

  // Shards only read the common corpus. The merge joins theirs.
  [[nodiscard]] absl::Status write_corpus() {
    if (!planner_ || limits_.corpus.empty()) return absl::OkStatus();
    corpus_written_at_ = watch_.elapsed();
    search_memory memory = planner_->memory();
    memory.skipped_seeds = skipped_seeds_;
    memory.used_seeds = skipped_seeds_ + sums_.runs * (shard_ ? shard_->part.count : 1);
    return write_corpus_file(memory, shard_ ? how_.directory : limits_.corpus);
  }

  // The verdict does not depend on the corpus.
  void save_corpus() {
    if (const absl::Status written = write_corpus(); !written.ok())
      sums_.warnings.insert(absl::StrCat("the corpus was not saved: ", written.message()));
  }

  // A search that is killed must leave neither an earlier result nor an empty file.
  [[nodiscard]] absl::Status write_results_so_far() const {
    search_result so_far{groups_.groups(), {}, {progress()}};
    so_far.overall.runs = sums_.runs;
    so_far.overall.found = finding{
        inconclusive_claim,
        "the search has not ended",
        "the experiment",
        {},
        "Let it run to its end."};
    absl::Status written = write_result_files(so_far, limits_);
    written.Update(write_record_of_shard(false));
    return written;
  }

  [[nodiscard]] bool has_failed_to_run() const {
    return !found_.overall.ok() && !found_.overall.is_unknown();
  }

  [[nodiscard]] absl::Status write_record_of_shard(bool has_ended) const {
    if (!shard_) return absl::OkStatus();
    const sim::evidence seen = runs_.evidence_of_drawn(sums_);
    return write_shard_file(
        {.identity = *shard_,
         .name = limits_.name,
         .aims = limits_.aims,
         .has_cluster = runs_.about().has_cluster,
         .has_ended = has_ended,
         .asks_for_faults = seen.asks_for_faults,
         .idle_kinds = seen.idle_kinds,
         .idle_patterns = groups_.warnings(),
         .sums = sums_,
         .progress = progress(),
         .groups = groups_.groups()},
        how_.directory);
  }

  [[nodiscard]] bool is_interrupted() const {
    return sim::is_interrupted() || groups_.is_interrupted();
  }

  [[nodiscard]] bool has_used_budget() const {
    return limits_.budget.count() > 0 && watch_.elapsed() >= limits_.budget;
  }

  void require(const absl::Status& valid) {
    if (!valid.ok())
      found_.overall.found = finding{"options", std::string{valid.message()}, "the experiment"};
  }

  void run_all() {
    campaign_steps steps;
    steps.prepare = std::bind_front(&search_loop::draw, this);
    steps.run = std::bind_front(&search_loop::carry_out, this);
    steps.take = std::bind_front(&search_loop::take_outcome, this);
    steps.gives_up = std::bind_front(&search_loop::is_interrupted, this);
    const std::uint64_t count =
        limits_.runs == 0 ? std::numeric_limits<std::uint64_t>::max() : limits_.runs;
    require(drive_campaign(count, where_, steps));
    checkpoints_.keep_only([](const run_family&) { return false; });
    if (!checkpoints_.refusal().empty()) {
      sums_.warnings.insert(
          "each run has to start its guests, which is slower, because they cannot be forked: "
          + checkpoints_.refusal());
    }
    learn_from(sums_.runs);
  }

  [[nodiscard]] absl::Status draw(std::uint64_t run) {
    if (planner_ && sums_.runs < teachers_of(run))
      return absl::UnavailableError("earlier runs have to end first");
    if (running_.contains(run)) return absl::OkStatus();
    learn_from(teachers_of(run));
    const std::uint64_t seed =
        how_.seed + skipped_seeds_ + (shard_ ? shard_->part.position_of(run) : run);
    running_[run] = planner_ ? planner_->plan(run, seed) : planned_run{runs_.draw(seed)};
    checkpoints_.prepare(running_[run], runs_, where_.hang_limit);
    return absl::OkStatus();
  }

  [[nodiscard]] run_outcome carry_out(std::uint64_t run) {
    const planned_run& planned = running_.at(run);
    const checkpoint* const origin = checkpoints_.find(planned);
    std::optional<run_outcome> branch =
        origin == nullptr ? std::nullopt : origin->run(planned.what);
    if (branch) return *std::move(branch);
    runs_.follow_places(planned.learning, false);
    return runs_.run(planned.what);
  }

  void learn_from(std::uint64_t runs) {
    for (; learnt_ < runs && !lessons_.empty(); ++learnt_) {
      const lesson& next = lessons_.front();
      planner_->learn(next.run, next.notes, next.has_passed);
      lessons_.pop_front();
    }
  }

  [[nodiscard]] bool has_runs_to_come(const run_family& family) const {
    return planner_->continues(family)
           || std::ranges::any_of(running_, [&family](const auto& each) {
                return each.second.family.get() == &family;
              });
  }

  bool take_outcome(std::uint64_t run, run_outcome outcome) {
    planned_run planned = std::move(running_.extract(run).mapped());
    checkpoints_.keep_only(std::bind_front(&search_loop::has_runs_to_come, this));
    const sim::scenario& what = planned.what;
    if (is_wrong_setup(outcome, run)) {
      found_.overall.found = finding_of(outcome.found);
      found_.overall.seed = what.seed;
      return false;
    }
    sums_.add(outcome.sums);
    for (const std::string& file : outcome.places.files_without_places) {
      sums_.warnings.insert(
          "threads are held at few or no places in " + visible(file)
          + ", because it has no usable table of its functions");
    }
    if (!outcome.ok() && groups_.add({what, outcome}, progress())) require(write_results_so_far());
    branches_ += outcome.is_branch ? 1 : 0;
    const bool has_passed = outcome.ok() && outcome.sums.inconclusive == 0;
    if (planner_) lessons_.push_back({std::move(planned), std::move(outcome.places), has_passed});
    // A search that is killed keeps most of what it has learnt.
    if (watch_.elapsed() > corpus_written_at_ + std::chrono::minutes{1}) save_corpus();
    show_progress();
    return !has_used_budget() && (!limits_.stops_at_first || groups_.count_of_unknown() == 0);
  }

  // Some fault is near at almost any moment of a run, and so excuses a guest that always exits.
  void run_without_faults(std::uint64_t seed) {
    if (limits_.stops_at_first && groups_.count_of_unknown() != 0) return;
    sim::scenario calm = runs_.draw(seed);
    calm.faults.faults.clear();
    const run_outcome outcome = try_in_child([&] { return runs_.run(calm); }, where_.hang_limit);
    if (outcome.ok() || is_interrupted()) return;
    sums_.add(outcome.sums);
    sums_.warnings.insert("a fault excused an exit, but that run also fails without faults");
    groups_.add({std::move(calm), outcome}, progress());
  }

  [[nodiscard]] static bool is_wrong_setup(const run_outcome& outcome, std::uint64_t run) {
    const std::string& check = outcome.found.property;
    return check == sim::guest_tracing_check || (check == sim::guest_start_check && run == 0);
  }

  [[nodiscard]] search_progress progress() const {
    search_progress now{watch_.elapsed(), watch_.cpu_time() + checkpoints_.cpu_time(), sums_.runs};
    if (!planner_) return now;
    now.known_places = planner_->places().known_count();
    now.hit_places = planner_->places().hit_count();
    now.kept_runs = planner_->kept_count();
    now.branches = branches_;
    return now;
  }

  void note_progress() { found_.progress.push_back(progress()); }

  void show_progress() {
    // A moment after each of the first runs, and later one whenever the runs have grown by 3 %.
    if (found_.progress.empty() || sums_.runs > found_.progress.back().runs * 33 / 32)
      note_progress();
    std::string line = absl::StrCat(sums_.runs, " runs, ");
    if (planner_) {
      const atlas& places = planner_->places();
      absl::StrAppendFormat(
          &line, "%d places known, %d hit, ", places.known_count(), places.hit_count());
    }
    absl::StrAppendFormat(&line, "failed runs: %d, groups: %d", sums_.found, groups_.size());
    if (limits_.budget.count() > 0)
      absl::StrAppend(&line, "; the budget is ", limits_.budget.count() / 1'000, " s");
    progress_watch::note(line);
  }

  void give_verdict() {
    result& all = found_.overall;
    groups_.excuse_assertions(sums_);
    if (has_used_budget() && sums_.runs < limits_.runs) {
      sums_.warnings.insert(
          absl::StrCat("the budget was used up after ", sums_.runs, " of ", limits_.runs, " runs"));
    }
    all.sums = static_cast<const tally&>(sums_);
    all.runs = sums_.runs;
    all.inconclusive = sums_.inconclusive;
    all.sums.warnings.insert_range(groups_.warnings());
    if (is_interrupted()) all.sums.warnings.insert("the search was interrupted");
    sim::evidence seen = runs_.evidence_of_drawn(sums_);
    seen.is_interrupted = is_interrupted();
    judge_search(
        found_,
        std::move(seen),
        {limits_.aims, sums_.doubt, shard_ ? extent::part : extent::campaign});
  }

  const options& how_;
  const search_options& limits_;
  const std::optional<shard_identity> shard_;
  const real_stopwatch watch_;
  const fork_turn turn_{true};
  const progress_watch progress_{"0 runs, preparing the first ones"};
  runner runs_;
  isolation where_;
  failure_groups groups_{runs_, how_, limits_, where_};
  std::optional<planner> planner_;  // absent unless the search aims
  family_checkpoints checkpoints_;
  std::map<std::uint64_t, planned_run> running_;
  std::deque<lesson> lessons_;  // of the runs from `learnt_` on
  std::uint64_t learnt_ = 0;
  std::uint64_t branches_ = 0;
  std::uint64_t skipped_seeds_ = 0;  // earlier searches with this corpus have used them
  std::chrono::milliseconds corpus_written_at_{0};
  totals sums_;
  search_result found_;
};

}  // namespace

search_result run_search(
    tested_system what,
    const options& how,
    const search_options& limits,
    const std::optional<shard_identity>& shard) {
  return search_loop{std::move(what), how, limits, shard}.take();
}

}  // namespace atomix::testing
