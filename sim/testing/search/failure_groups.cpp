// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/failure_groups.hpp"

#include "sim/report/store.hpp"
#include "sim/testing/accidents/seed_note.hpp"
#include "sim/testing/campaign/assertion_rows.hpp"
#include "sim/testing/campaign/failure_views.hpp"
#include "sim/testing/campaign/place_shrinking.hpp"
#include "sim/testing/campaign/real_stopwatch.hpp"
#include "sim/testing/campaign/repro_file.hpp"
#include "sim/testing/campaign/running_test.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <memory>
#include <utility>

namespace atomix::testing {
namespace {

constexpr const char* determinism = "determinism";

// Times, addresses and other long numbers would make each message a different one.
std::string without_long_numbers(const std::string& message) {
  constexpr std::ptrdiff_t digits_max = 4;
  std::vector<std::string> words = absl::StrSplit(message, ' ', absl::SkipEmpty{});
  for (std::string& word : words) {
    if (absl::StrContains(word, "0x")
        || std::ranges::count_if(word, absl::ascii_isdigit) > digits_max)
      word = sim::without_numbers(word);
  }
  return absl::StrJoin(words, " ");
}

void count_run(failure_group& group, const run_outcome& outcome) {
  constexpr std::size_t messages_max = 8;
  ++group.runs;
  const std::string message = without_long_numbers(
      outcome.name().has_place ? outcome.places.line_of_failure : outcome.found.property);
  if (group.messages.size() < messages_max || group.messages.contains(message))
    ++group.messages[message];
}

}  // namespace

absl::Status failure_groups::prepare() {
  for (const std::string& text : limits_.known) {
    auto made = known_failure::of(text, runs_.about());
    if (!made.ok()) return made.status();
    known_.push_back(*std::move(made));
  }
  runs_.accept([this](const std::string&, const failure_name& failed) {
    return std::ranges::any_of(known_, [&](const auto& each) { return each.accepts(failed); });
  });
  return absl::OkStatus();
}

std::optional<std::string> failure_groups::match_known(const failure_name& failed) {
  std::optional<std::string> first;
  for (const known_failure& each : known_) {
    if (!each.accepts(failed)) continue;
    used_entries_.insert(each.text());
    if (!first) first = each.text();
  }
  return first;
}

failure_groups::entry* failure_groups::find(const group_key& key) {
  const auto found = std::ranges::find_if(all_, [&key](const entry& each) {
    return each.group.title == key.title && each.group.is_known == key.is_known;
  });
  return found == all_.end() ? nullptr : &*found;
}

// A line with random words would begin a new group in each run.
failure_groups::group_key failure_groups::key_of(const run_outcome& outcome) {
  constexpr std::ptrdiff_t groups_max = 20;
  for (const failure_name& other : outcome.others)
    static_cast<void>(match_known(other));
  if (const auto text = match_known(outcome.name())) return {*text, true};
  group_key key{outcome.name().title, false};
  if (find(key) != nullptr || count_of_unknown() < groups_max) return key;
  return {outcome.found.property + ": further places", false};
}

run_outcome failure_groups::run(const sim::scenario& what, bool explains) const {
  const auto in_child = [&] {
    runs_.follow_places(sim::place_learning::nothing, explains);
    return runs_.run(what);
  };
  return try_in_child(in_child, where_.hang_limit);
}

bool failure_groups::add(failure failed, const search_progress& now) {
  group_key key = key_of(failed.outcome);
  const real_stopwatch watch;
  if (find(key) == nullptr) {
    run_outcome again = run(failed.what, true);
    if (again.fails_like(failed.outcome) && again.trace_hash == failed.outcome.trace_hash) {
      failed.outcome = std::move(again);
    } else if (!is_interrupted()) {
      failed.outcome.difference = absl::Substitute(
          "a run violated \"$0\", but its second play differed. A program depends on more than its "
          "input, such as a file of the host that changes",
          key.title);
      const auto pattern = match_known({determinism, determinism});
      key = {pattern.value_or(determinism), pattern.has_value()};
    }
  }
  if (entry* const earlier = find(key)) {
    count_run(earlier->group, failed.outcome);
    return false;
  }
  entry& added = all_.emplace_back(
      entry{{key.title, key.is_known, 0, now, {}}, std::move(failed), watch.elapsed()});
  result& example = added.group.example;
  const run_outcome& outcome = added.shown.outcome;
  count_run(added.group, outcome);
  example.seed = added.shown.what.seed;
  example.found = outcome.difference.empty()
                      ? finding_of(outcome.found)
                      : finding{determinism, outcome.difference, "the experiment"};
  describe(added, outcome);
  print_at_once(
      absl::StrCat(
          "atomix: run ",
          now.runs,
          key.is_known ? " has a known failure: " : " has failed: ",
          visible(key.title),
          "\n"));
  return true;
}

// The file of the shrunk run replaces the first one, which was written in case the search is
// killed.
void failure_groups::describe(entry& one, const run_outcome& first) const {
  result& example = one.group.example;
  example.cause = cause_of(one.shown.outcome);
  example.trace_hash = one.shown.outcome.trace_hash;
  example.repro = scenario_file_of(runs_, one.shown, first);
  if (how_.directory.empty()) return;
  if (!example.repro_file.empty()) std::remove(std::exchange(example.repro_file, {}).c_str());
  const auto path = write_repro_file(
      {how_.directory, runs_.about().programs.front(), example.seed, example.repro});
  if (!path.ok()) {
    example.again = absl::StrCat("no file to replay it: ", path.status().message(), "\n");
    return;
  }
  example.repro_file = *path;
  example.again = absl::StrCat(
      "see it again:\n  ", command_again("ATOMIX_REPLAY", path_from_start(*path)), "\n");
}

void failure_groups::shrink_example(entry& one, std::chrono::milliseconds time) const {
  const run_outcome first = one.shown.outcome;
  print_at_once(
      absl::StrCat(
          "atomix: shrinking for at most ",
          (time.count() + 999) / 1'000,
          " s: ",
          one.group.title,
          "\n"));
  options limited = how_;
  limited.shrink_time = std::max(time, std::chrono::milliseconds{1});
  // A smaller run may loop for ever. Waiting for its `cpu_limit` would use up the time.
  const isolation impatient{
      where_.jobs, std::min(where_.hang_limit, std::chrono::seconds{2} + 2 * one.time_to_run)};
  failure small = shrink(runs_, one.shown, limited, impatient, limits_.is_interrupted);
  small.outcome = run(small.what, true);
  if (!small.outcome.fails_like(first)) return;
  one.shown = without_idle_faults(std::move(small));
  one.group.example.smallest.emplace(std::make_shared<const sim::scenario>(one.shown.what));
  one.group.example.shown = finding_of(one.shown.outcome.found);
  describe(one, first);
}

void failure_groups::write_page(entry& one) const {
  result& example = one.group.example;
  // The runs of a family have one seed.
  const auto number =
      1 + std::ranges::count_if(all_, [&example](const entry& each) {
        return each.group.example.seed == example.seed && !each.group.example.report.empty();
      });
  const auto write = [&]() -> std::string {
    sim::run_record record = record_of(runs_, one.shown);
    record.repro = example.repro;
    const sim::report_place place{
        limits_.report,
        file_name_of(runs_.about().programs.front()),
        absl::StrCat("seed-", example.seed, number == 1 ? "" : absl::StrCat("-", number))};
    return write_report_of(std::move(record), place);
  };
  const auto end = run_in_child({write, where_.hang_limit, true});
  example.report = end.ok() ? end->answer.value_or("none: the run died while it was recorded")
                            : std::string{end.status().message()};
}

void failure_groups::finish() {
  const auto is_shrunk = [](const entry& each) {
    return !each.group.is_known && each.shown.outcome.difference.empty();
  };
  const real_stopwatch watch;
  const std::chrono::milliseconds time =
      how_.shrink_time.count() == 0 ? std::chrono::minutes{1} : how_.shrink_time;
  auto left = std::ranges::count_if(all_, is_shrunk);
  std::size_t pages = 0;
  for (entry& each : all_) {
    if (!is_interrupted() && is_shrunk(each) && how_.shrink_runs != 0 && watch.elapsed() < time)
      shrink_example(each, (time - watch.elapsed()) / left--);
    if (!limits_.report.empty() && pages++ < limits_.reports_max) write_page(each);
  }
}

void failure_groups::excuse_assertions(tally& sums) {
  for (const assertion_row& row : assertion_rows_of(sums)) {
    const bool has_failed = row.is == assertion_row::result::failed;
    if (!has_failed && !row.is_missed()) continue;
    bool is_known = has_failed;
    for (const known_failure& each : known_) {
      const auto fits = std::bind_front(&known_failure::accepts_assertion, &each, row.claim);
      if (std::ranges::none_of(runs_.about().nodes, fits, &sim::user_node::role)) continue;
      used_entries_.insert(each.text());
      is_known = true;
    }
    const auto shows_it = [&row](const entry& each) {
      return !each.group.is_known && each.shown.outcome.found.property == row.claim;
    };
    sums.assertions[row.claim]["known"] = is_known && std::ranges::none_of(all_, shows_it) ? 1 : 0;
  }
}

std::ptrdiff_t failure_groups::count_of_unknown() const {
  return std::ranges::count_if(all_, [](const entry& each) { return !each.group.is_known; });
}

std::vector<failure_group> failure_groups::groups() const {
  std::vector<failure_group> groups;
  groups.reserve(all_.size());
  for (const entry& each : all_)
    groups.push_back(each.group);
  return groups;
}

std::vector<std::string> failure_groups::warnings() const {
  std::vector<std::string> idle;
  for (const known_failure& each : known_)
    if (!used_entries_.contains(each.text())) idle.push_back(each.warning_if_idle());
  return idle;
}

}  // namespace atomix::testing
