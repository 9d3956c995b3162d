// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/testing.hpp"

#include "sim/report/store.hpp"
#include "sim/run/divergence.hpp"
#include "sim/run/run.hpp"
#include "sim/run/shrink.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/testing/environment.hpp"
#include "sim/testing/real_run.hpp"
#include "sim/testing/repro_file.hpp"
#include "sim/testing/running_test.hpp"
#include "sim/testing/user_subject.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <stdexcept>
#include <utility>

namespace atomix::testing {
namespace {

/// Runs of one experiment, adding up to one result.
class campaign {
 public:
  explicit campaign(const experiment_maker& what) : topic_(topic_of(what, sums_)) {
    if (std::string mistake = what().mistake(); !mistake.empty()) give_up(std::move(mistake));
    play_.about = topic_;
    play_.checkpoints = true;
  }

  [[nodiscard]] bool is_over() const { return result_.found.has_value(); }
  void give_up(const absl::Status& why) { give_up(std::string(why.message())); }
  void write_trace(const std::string& path) {
    if (path.empty()) return;
    const auto file = std::make_shared<std::ofstream>(path);
    if (!*file) return give_up(absl::StrCat("ATOMIX_TRACE: cannot write ", path));
    play_.trace = [file](const std::string& line) {
      *file << line << "\n";
    };
  }

  [[nodiscard]] std::shared_ptr<const sim::scenario> draw(const options& how) {
    const auto kinds = sim::parse_fault_kinds(how.faults);
    if (!kinds.ok()) give_up(kinds.status());
    if (const absl::Status valid = check_options(how); !valid.ok()) give_up(valid);
    if (kinds.ok() && !topic_->has_processes && std::ranges::any_of(*kinds, sim::needs_processes))
      give_up("faults of processes hit nobody: the experiment has none on the clients' machines");
    if (!how.plan_file.empty() && !play_.plan && !is_over()) read_plan(how);
    if (is_over()) return nullptr;
    sim::run_options drawn = play_;
    drawn.seed = how.seed;
    drawn.time = static_cast<sim::sim_duration>(how.time.count()) * sim::millisecond;
    drawn.nodes = how.nodes;
    drawn.clients = how.clients;
    drawn.faults = *kinds;
    return std::make_shared<const sim::scenario>(sim::scenario_of(drawn));
  }

  /// A test may check several experiments: the file that one of them left is not for the others.
  [[nodiscard]] bool is_for_another(const std::string& repro) const {
    return is_of_this_test(repro) && !sim::parse_repro(repro, *topic_).ok();
  }

  [[nodiscard]] std::shared_ptr<const sim::scenario> read(std::string_view repro) {
    auto parsed = sim::parse_repro(repro, *topic_);
    if (parsed.ok()) return std::make_shared<const sim::scenario>(std::move(parsed->what));
    give_up(parsed.status());
    return nullptr;
  }

  void play(const sim::scenario& what) {
    const sim::run_report report = sim::run(what, play_);
    last_ = std::make_shared<const sim::scenario>(report.played);
    add(report);
    result_.seed = what.seed;
    result_.trace_hash = once_.trace_hash = report.trace_hash;
    once_.checkpoints = report.checkpoints;
    if (report.ok() && !report.doubt.empty()) ++result_.inconclusive;
    doubt_ = report.doubt;
    if (report.ok()) return;
    first_ = report.violations.front();
    result_.found = finding_of(first_);
  }

  void play_again(const sim::scenario& what) {
    const tally before = *sums_;
    const auto parted = sim::find_divergence(what, play_, once_);
    *sums_ = before;
    if (!parted) return;
    result_.found = finding{
        "determinism",
        absl::StrCat(
            "two runs with the same seed differ: your code depends on more "
            "than its input (a clock, its own random numbers, a pointer, a static variable)\n",
            parted->words()),
        "the experiment",
        {}};
  }

  void shrink(const sim::scenario& failed, const options& how) {
    if (how.shrink_runs == 0 || first_.property.empty()) return;
    const tally before = *sums_;
    sim::shrink_limits limits;
    limits.tries_max = how.shrink_runs;
    play_.trace = nullptr;
    const sim::shrunk small = sim::shrink(failed, first_, play_, limits);
    *sums_ = before;
    result_.smallest.emplace(std::make_shared<const sim::scenario>(small.smallest));
    result_.shown = finding_of(small.found);
    result_.repro =
        sim::to_json({small.smallest, "", small.found.property, small.found.sentence}, *topic_);
    write_repro(how.directory);
  }

  /// Experiments with neither processes nor a plan have always passed in this case, and still do.
  void doubt_if_inconclusive() {
    const bool is_strict = play_.plan || topic_->has_processes || topic_->embeds_replicas;
    if (is_strict && !is_over() && result_.runs != 0 && result_.inconclusive == result_.runs)
      result_.found = finding{inconclusive_claim, doubt_, "the experiment"};
  }

  /// For a failure that RapidCheck shrinks.
  void keep_repro() {
    result_.repro = sim::to_json({*last_, "", first_.property, first_.sentence}, *topic_);
  }

  /// Finds the commands that play the last run again, and what it was shrunk to.
  void tell_again(const environment& chosen) {
    if (result_.runs == 0) return;
    if (chosen.repro) return tell("the same file", "ATOMIX_REPLAY", path_from_start(chosen.replay));
    // Not deterministic: only the first of several seeds is played twice.
    if (result_.found && result_.found->claim == "determinism")
      return tell("that seed, twice", "ATOMIX_RUNS", "1");
    if (!result_.repro_file.empty())
      tell("what it was shrunk to", "ATOMIX_REPLAY", path_from_start(result_.repro_file));
    tell("all of it", "ATOMIX_SEED", absl::StrCat(result_.seed));
    if (chosen.seed) command_ = command_again("ATOMIX_SEED", absl::StrCat(result_.seed));
  }
  /// No variable chooses what it plays: the test does, always the same.
  void tell_again() {
    if (result_.runs != 0) result_.again = absl::StrCat("see it again:\n  ", command_again(), "\n");
  }

  /// Plays it once more, to look at.
  void write_report(const sim::scenario& what, const std::string& directory) {
    if (directory.empty()) return;
    const tally before = *sums_;
    sim::run_options play = play_;
    play.record = true;
    play.trace = nullptr;
    sim::run_record record = *sim::run(what, play).record;
    *sums_ = before;
    record.command = command_;
    record.repro = result_.repro;
    const sim::report_place place{directory, file_name_of(topic_->programs.front()), stamp()};
    const absl::Status written = sim::write_report(record, place);
    result_.report =
        written.ok() ? place.path_of(record) + "/timeline.html" : std::string(written.message());
  }
  /// What to look at: the smallest that fails, or else the last one played.
  [[nodiscard]] const sim::scenario* to_show(const environment& chosen) const {
    return result_.smallest && !chosen.seed ? &result_.smallest->what() : last_.get();
  }

  [[nodiscard]] result take() {
    result_.sums = *sums_;
    return std::move(result_);
  }

 private:
  void give_up(std::string sentence) {
    if (!is_over()) result_.found = finding{"options", std::move(sentence), "the experiment", {}};
  }

  void read_plan(const options& how) {
    const auto plan = sim::fitted_plan::fit(
        sim::read_plan(how.plan_file), {how.nodes, how.clients, 0, false, topic_->has_processes});
    if (!plan.ok()) return give_up(plan.status());
    play_.plan = *plan;
  }

  void add(const sim::run_report& report) {
    ++result_.runs;
    sums_->elections += report.elections;
    sums_->restarts += report.restarts;
    sums_->simulated += std::chrono::nanoseconds{report.simulated};
    for (const auto& [kind, count] : report.fired)
      sums_->faults[std::string(sim::to_string(kind))] += count;
  }

  void write_repro(const std::string& directory) {
    if (directory.empty()) return;
    auto path =
        write_repro_file({directory, topic_->programs.front(), result_.seed, result_.repro});
    if (path.ok()) {
      result_.repro_file = *std::move(path);
    } else {
      absl::StrAppend(&result_.again, "no file to replay it: ", path.status().message(), "\n");
    }
  }

  /// The report of a failure is called as its file: two tests may fail with the same seed.
  [[nodiscard]] std::string stamp() const {
    if (result_.repro_file.empty()) return {};
    const std::string file = std::filesystem::path(result_.repro_file).stem().string();
    return absl::StrReplaceAll(
        file.substr(file_name_of(topic_->programs.front()).size() + 1), {{"_", "-"}});
  }

  /// The first one told is also that of the report.
  void tell(const std::string& what, const std::string& variable, const std::string& value) {
    const std::string command = command_again(variable, value);
    if (command_.empty()) {
      command_ = command;
      result_.again +=
          "see it again (with ATOMIX_TRACE=FILE before it: the trace; ATOMIX_REPORT=DIR: a page)\n";
    }
    absl::StrAppend(&result_.again, what, ":\n  ", command, "\n");
  }

  std::shared_ptr<tally> sums_ = std::make_shared<tally>();
  std::shared_ptr<const sim::topic> topic_;
  sim::run_options play_;
  sim::run_report once_;  // hashes of the last run, to compare another play with
  std::shared_ptr<const sim::scenario> last_;  // that was played
  sim::violation first_;
  std::string doubt_;  // about the last run
  result result_;
  std::string command_;  // that shows it again
};

void run_seeds(campaign& all, options how) {
  const std::size_t runs = how.runs;
  for (std::size_t i = 0; i < runs && !all.is_over(); ++i, ++how.seed) {
    const auto drawn = all.draw(how);
    if (drawn == nullptr) return;
    all.play(*drawn);
    if (all.is_over()) return all.shrink(*drawn, how);
    if (i == 0) all.play_again(*drawn);
  }
}

void play_one(campaign& all, const std::shared_ptr<const sim::scenario>& what) {
  if (what != nullptr && !all.is_over()) all.play(*what);
}

result carry_out(
    const experiment_maker& what, const options& how, absl::StatusOr<environment> chosen) {
  campaign all{what};
  if (!chosen.ok()) {
    all.give_up(chosen.status());
    return all.take();
  }
  if (chosen->repro && all.is_for_another(*chosen->repro)) chosen->repro.reset();
  options adapted = how;
  adapted.runs = static_cast<std::size_t>(chosen->runs.value_or(how.runs));
  adapted.seed = chosen->seed.value_or(how.seed);
  if (!chosen->plan.empty()) adapted.plan_file = chosen->plan;
  if (chosen->is_real) return run_for_real(what, adapted, *chosen);
  if (chosen->seed || chosen->repro) all.write_trace(chosen->trace);
  if (chosen->repro) {
    play_one(all, all.read(*chosen->repro));
  } else if (chosen->seed) {
    const auto drawn = all.draw(adapted);
    play_one(all, drawn);
    if (drawn != nullptr) all.shrink(*drawn, adapted);
  } else {
    run_seeds(all, adapted);
  }
  if (!chosen->repro) all.doubt_if_inconclusive();
  all.tell_again(*chosen);
  const bool looks = chosen->repro || chosen->seed || all.is_over();
  if (const auto* shown = all.to_show(*chosen); looks && shown != nullptr)
    all.write_report(*shown, chosen->report);
  return all.take();
}

}  // namespace

result check(const experiment_maker& what, const options& how) {
  return carry_out(what, how, read_environment());
}

result torture(const experiment_maker& what, const options& how) {
  auto chosen = read_environment();
  if (chosen.ok()) chosen->is_real = true;
  return carry_out(what, how, std::move(chosen));
}

result run(const experiment_maker& what, const options& how) {
  campaign one{what};
  play_one(one, one.draw(how));
  one.tell_again();
  return one.take();
}

result run(const experiment_maker& what, const plan& how) {
  campaign one{what};
  if (one.is_over()) return one.take();
  one.play(how.what());
  if (!one.is_over()) return one.take();
  one.keep_repro();
  // Each smaller plan that fails replaces the report of the one before.
  one.write_report(how.what(), read_environment().value_or(environment{}).report);
  return one.take();
}

result replay(const experiment_maker& what, std::string_view repro) {
  campaign one{what};
  play_one(one, one.read(repro));
  one.tell_again();
  return one.take();
}

plan draw_plan(const experiment_maker& what, const options& how) {
  campaign one{what};
  const auto drawn = one.draw(how);
  if (drawn == nullptr && !how.plan_file.empty()) throw std::invalid_argument(one.take().text());
  return plan{drawn == nullptr ? std::make_shared<const sim::scenario>() : drawn};
}

}  // namespace atomix::testing
