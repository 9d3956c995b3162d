// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/campaign.hpp"

#include "sim/report/store.hpp"
#include "sim/run/interruption.hpp"
#include "sim/run/scenario/scenario_file.hpp"
#include "sim/testing/campaign/failure_views.hpp"
#include "sim/testing/campaign/repro_file.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

namespace atomix::testing {
namespace {

constexpr const char* determinism_claim = "determinism";

std::string command_of_seed(std::uint64_t seed) {
  return command_again("ATOMIX_SEED", absl::StrCat(seed));
}

finding finding_of_difference(const run_outcome& outcome) {
  std::string sentence = absl::StrCat(
      "two runs with the same seed differ: your code depends on more "
      "than its input (a clock, its own random numbers, a pointer, a static variable)\n",
      outcome.difference);
  if (!outcome.ok()) {
    const sim::violation& v = outcome.found;
    absl::StrAppendFormat(
        &sentence,
        "the first play violated \"%s\" at %s, %s: %s",
        v.property,
        sim::show_time(v.moment()),
        v.where,
        v.sentence);
  }
  return {determinism_claim, std::move(sentence), "the experiment", {}};
}

bool may_be_shrunk(const run_outcome& outcome) {
  const std::string& check = outcome.found.property;
  return !outcome.ok() && check != sim::guest_start_check && check != sim::guest_tracing_check
         && !sim::is_interrupted();
}

// Warnings may be too long for the note that is printed at an interrupt.
std::string summary_so_far(const result& r) {
  if (r.runs == 0) return {};
  const std::string text = r.text();
  return ", after these runs:\n"
         + text.substr(0, std::min(text.find("\n  warning: "), text.size() - 1));
}

}  // namespace

campaign::campaign(tested_system what, const isolation& where)
    : where_(where),
      turn_(where.jobs != 0),
      runs_(std::move(what)),
      watch_(hang_limit_of(where, runs_.about())) {
  where_.hang_limit = hang_limit_of(where, runs_.about());
  result_.has_cluster = runs_.about().has_cluster;
  const tested_system& system = runs_.system();
  if (!system.mistake.empty()) require(absl::InvalidArgumentError(system.mistake));
  if (!is_over() && system.prepare) require(system.prepare());
}

void campaign::require(const absl::Status& valid) {
  if (!valid.ok() && !is_over())
    result_.found = finding{"options", std::string(valid.message()), "the experiment", {}};
}

void campaign::write_trace(const environment& chosen) {
  if (chosen.on_trace) runs_.send_trace(chosen.on_trace);
  if (!chosen.trace.empty()) require(runs_.write_trace(chosen.trace));
}

std::optional<sim::scenario> campaign::draw(const options& how) {
  if (!is_over()) require(runs_.prepare(how));
  if (is_over()) return std::nullopt;
  return runs_.draw(how.seed);
}

std::optional<sim::scenario> campaign::read(std::string_view repro) {
  auto parsed = sim::parse_repro(repro, runs_.about());
  require(parsed.status());
  if (is_over()) return std::nullopt;
  if (std::string note = sim::note_on_version(*parsed); !note.empty())
    sums_.warnings.insert(std::move(note));
  // The run may have another failure before the one that the file was written for.
  runs_.accept([recorded = parsed->check](const std::string& claim, const failure_name&) {
    return !recorded.empty() && claim != recorded;
  });
  host_files_ = std::move(parsed->host_files);
  return std::move(parsed->what);
}

bool campaign::is_for_another(const std::string& repro) const {
  return is_of_this_test(repro) && !sim::parse_repro(repro, runs_.about()).ok();
}

void campaign::run(const sim::scenario& what, const std::string& name, const std::string& command) {
  if (is_over()) return;
  watch_.begin("played " + name, command);
  progress_watch::note("playing " + name);
  last_.what = what;
  runs_.follow_places(sim::place_learning::nothing, !what.placed.empty());
  run_outcome outcome = runs_.run(what);
  if (sim::is_interrupted() && outcome.ok()) return;  // it may have been cut short
  add(what.seed, std::move(outcome));
  result_.cause = cause_of(last_.outcome);
  compare_host_files();
}

void campaign::compare_host_files() {
  const auto path_in = [](const std::string& line) {
    return line.substr(line.find(' ') + 1);
  };
  for (const auto& [present, lives] : result_.sums.host_files) {
    // Roles with different roots have different files at one path.
    if (std::ranges::contains(host_files_, path_in(present), path_in)
        && !std::ranges::contains(host_files_, present)) {
      result_.sums.warnings.insert(
          "the run may differ from the recorded one, because this file has changed: "
          + path_in(present));
    }
  }
}

void campaign::run_seeds(const options& how, const environment& chosen, bool compares_first) {
  const shard part = chosen.seed ? shard{} : chosen.part;
  if (!is_over()) require(runs_.prepare(how));
  if (is_over()) return;
  const auto seed_of = [&](std::size_t i) {
    return how.seed + part.position_of(i);
  };
  const std::uint64_t count = part.share_of(how.runs);
  campaign_steps steps;
  steps.run = [&](std::uint64_t i) {
    return run_seed(seed_of(i), chosen.runs_twice || (compares_first && i == 0));
  };
  steps.on_wait = [&](std::uint64_t first) {
    watch_seed("played", seed_of(first), chosen.survives_interrupts ? "" : summary_so_far(result_));
    progress_watch::note(
        absl::StrFormat("%d of %d seeds, playing seed %d", first, count, seed_of(first)));
  };
  steps.take = [&](std::uint64_t i, run_outcome outcome) {
    add(seed_of(i), std::move(outcome));
    return !is_over();
  };
  result_.seed = how.seed;  // the file may have the results of all seeds
  progress_file saved{chosen.progress, sums_, [&] { return reads_known_files(seed_of(0)); }};
  require(saved.load());
  if (!is_over()) require(drive_campaign(count, where_, steps, &saved));
  show_sums();
  if (result_.runs == 0) return;
  last_.what = runs_.draw(result_.seed);
  if (!sums_.excused_seeds.empty() && !is_over() && !sim::is_interrupted())
    run_without_faults(sums_.excused_seeds.front());
  if (!may_be_shrunk(last_.outcome)) return;
  shrink_failure(how, command_of_seed(result_.seed));
  // Further runs would add to the trace.
  if (!last_.outcome.difference.empty() || runs_.is_traced() || sim::is_interrupted()) return;
  watch_seed("tried a disk like ext4 for", result_.seed);
  progress_watch::note(absl::StrCat("trying seed ", result_.seed, " on a disk like ext4"));
  result_.happens_on_ext4 = happens_on_ext4(runs_, smallest_.value_or(last_), where_);
}

// Whether the guests of this run read only files, and contents, that the totals have.
bool campaign::reads_known_files(std::uint64_t seed) {
  const run_outcome again =
      try_in_child([&] { return runs_.run(runs_.draw(seed)); }, where_.hang_limit);
  return again.ok() && std::ranges::all_of(again.sums.host_files, [this](const auto& each) {
           return sums_.host_files.contains(each.first);
         });
}

// Some fault is near at almost any moment of a run, and so excuses a guest that always exits.
void campaign::run_without_faults(std::uint64_t seed) {
  watch_seed("played without faults the", seed);
  progress_watch::note(absl::StrCat("playing seed ", seed, " without its faults"));
  sim::scenario calm = runs_.draw(seed);
  calm.faults.faults.clear();
  const auto run_one = [&] {
    return runs_.run(calm);
  };
  run_outcome outcome = where_.jobs == 0 ? run_one() : try_in_child(run_one, where_.hang_limit);
  if (outcome.ok()) return;
  result_.seed = seed;
  result_.trace_hash = outcome.trace_hash;
  result_.found = finding_of(outcome.found);
  result_.sums.warnings.insert(
      absl::StrCat(
          "a fault excused an exit in the run of seed ",
          seed,
          ", but it also fails without faults"));
  last_ = {std::move(calm), std::move(outcome)};
}

void campaign::watch_seed(const char* verb, std::uint64_t seed, const std::string& more) {
  watch_.begin(absl::StrCat(verb, " seed ", seed, more), command_of_seed(seed));
}

run_outcome campaign::run_seed(std::uint64_t seed, bool compares) {
  const sim::scenario what = runs_.draw(seed);
  run_outcome outcome = runs_.run(what);
  if (outcome.ok() && !compares) return outcome;
  const std::string violated = ", which had violated \"" + outcome.found.property + "\"";
  watch_seed("repeated", seed, outcome.ok() ? "" : violated);
  outcome.difference = runs_.difference_of(what);
  if (sim::is_interrupted()) outcome.difference.clear();  // the second run was cut short
  return outcome;
}

void campaign::add(std::uint64_t seed, run_outcome outcome) {
  result_.seed = seed;
  result_.trace_hash = outcome.trace_hash;
  sums_.add(outcome.sums);
  for (const failure_name& other : outcome.others)
    sums_.warnings.insert("the run has another failure: " + visible(other.title));
  if (outcome.survived != nullptr)
    sums_.warnings.insert(absl::StrCat("the run of seed ", seed, " ", outcome.survived));
  if (outcome.sums.inconclusive != 0 && sums_.inconclusive == 1 && !outcome.sums.guests.empty())
    sums_.warnings.insert(absl::StrCat("the first inconclusive run has the seed ", seed));
  show_sums();
  if (!outcome.ok()) result_.found = finding_of(outcome.found);
  if (!outcome.difference.empty()) result_.found = finding_of_difference(outcome);
  last_.outcome = std::move(outcome);
}

void campaign::show_sums() {
  result_.sums = static_cast<const tally&>(sums_);
  result_.runs = sums_.runs;
  result_.inconclusive = sums_.inconclusive;
}

void campaign::shrink_failure(const options& how, const std::string& command) {
  run_outcome& outcome = last_.outcome;
  if (!may_be_shrunk(outcome)) return;
  const std::uint64_t seed = result_.seed;
  if (outcome.died_in_step && !dies_again(runs_, last_, where_)) {
    outcome.difference = "NOT DETERMINISTIC: the second play did not end in the same way\n";
    result_.found = finding_of_difference(outcome);
  }
  if (!outcome.difference.empty() || how.shrink_runs == 0) return;
  print_at_once(
      absl::StrFormat(
          "atomix: seed %d violates \"%s\". Shrinking it takes at most %d runs\n%s",
          seed,
          outcome.found.property,
          how.shrink_runs,
          lines_to_run_again(command)));
  watch_seed("shrank the failure of", seed);
  smallest_ = shrink(runs_, last_, how, where_);
  const sim::violation& shown = smallest_->outcome.found;
  result_.smallest.emplace(std::make_shared<const sim::scenario>(smallest_->what));
  result_.shown = finding_of(shown);
  result_.repro = scenario_file_of(runs_, *smallest_, outcome);
  write_repro(how.directory);
  if (result_.has_cluster && !sim::is_interrupted()) result_.calls = calls_of(*smallest_);
}

std::string campaign::calls_of(const failure& shown) const {
  const auto list = [&] {
    return calls_until(shown.outcome.found.moment(), record_of(shown));
  };
  if (where_.jobs == 0) return list();
  const auto end = run_in_child({list, where_.hang_limit, true});
  return end.ok() ? end->answer.value_or("") : "";
}

void campaign::judge_scenario() {
  judge(result_, evidence_of(sums_), extent::part);
}

void campaign::judge_seeds(extent scope) {
  judge(result_, runs_.evidence_of_drawn(sums_), scope);
}

void campaign::keep_repro() {
  const sim::violation& found = last_.outcome.found;
  result_.repro =
      sim::to_json({last_.what, runs_.system().bug, found.property, found.sentence}, runs_.about());
}

void campaign::write_repro(const std::string& directory) {
  if (directory.empty()) return;
  auto path =
      write_repro_file({directory, runs_.about().programs.front(), result_.seed, result_.repro});
  if (path.ok()) {
    result_.repro_file = *std::move(path);
  } else {
    absl::StrAppend(&result_.again, "no file to replay it: ", path.status().message(), "\n");
  }
}

void campaign::tell_again(const environment& chosen) {
  if (result_.runs == 0) return;
  if (result_.is_unknown() && result_.runs > 1) {
    if (sums_.inconclusive_seeds.empty()) return;
    const std::string seed = absl::StrCat(sums_.inconclusive_seeds.front());
    return tell("the first inconclusive run", "ATOMIX_SEED", seed);
  }
  // Of the seeds that pass, only the first is executed twice. With this number of runs it is the
  // last one too.
  if (last_.outcome.ok() && !last_.outcome.difference.empty())
    return tell("that seed, twice", "ATOMIX_RUNS", absl::StrCat(chosen.part.position_of(0) + 1));
  if (!result_.repro_file.empty())
    tell("what it was shrunk to", "ATOMIX_REPLAY", path_from_start(result_.repro_file));
  if (chosen.repro) return tell("the same file", "ATOMIX_REPLAY", path_from_start(chosen.replay));
  tell("all of it", "ATOMIX_SEED", absl::StrCat(result_.seed));
}

void campaign::tell_again() {
  if (result_.runs != 0) result_.again = absl::StrCat("see it again:\n  ", command_again(), "\n");
}

// The first command that is added also appears in the report.
void campaign::tell(
    const std::string& what, const std::string& variable, const std::string& value) {
  const std::string command = command_again(variable, value);
  if (command_.empty()) {
    command_ = command;
    result_.again += "see it again (" + hints().to_see_more + ")\n";
  }
  absl::StrAppend(&result_.again, what, ":\n  ", command, "\n");
}

void campaign::write_report(const std::string& directory, bool adds_whole_run) {
  if (directory.empty() || result_.runs == 0 || sim::is_interrupted()) return;
  progress_watch::note("writing the report");
  const auto write = [&] {
    return write_pages(directory, adds_whole_run);
  };
  if (where_.jobs == 0) {
    result_.report = write();
  } else if (const auto end = run_in_child({write, where_.hang_limit, true}); end.ok()) {
    result_.report = end->answer.value_or("none: the run died while it was recorded");
  } else {
    result_.report = std::string(end.status().message());
  }
}

sim::run_record campaign::record_of(const failure& shown) const {
  sim::run_record record = testing::record_of(runs_, shown);
  record.command = command_;
  record.repro = result_.repro;
  return record;
}

// Returns the path of the last page, or else an error message.
std::string campaign::write_pages(const std::string& directory, bool adds_whole_run) const {
  sim::report_place place{directory, file_name_of(runs_.about().programs.front()), stamp()};
  if (smallest_ && adds_whole_run) {
    sim::run_record whole = record_of(last_);
    const std::string small = std::filesystem::path{place.path_of(whole)}.filename() += "-small";
    whole.command = from_any_directory(command_of_seed(result_.seed));
    whole.repro_size = smallest_->what.size_text();
    whole.repro_report = absl::StrCat("../", small, "/timeline.html");
    if (const absl::Status written = sim::write_report(whole, place); !written.ok())
      return std::string(written.message());
    place.stamp = small;
  }
  return write_report_of(record_of(smallest_ ? *smallest_ : last_), place);
}

// The report of a failure is named after its repro file, because two tests may fail with the same
// seed.
std::string campaign::stamp() const {
  if (result_.repro_file.empty()) return {};
  const std::string file = std::filesystem::path(result_.repro_file).stem().string();
  return absl::StrReplaceAll(
      file.substr(file_name_of(runs_.about().programs.front()).size() + 1), {{"_", "-"}});
}

}  // namespace atomix::testing
