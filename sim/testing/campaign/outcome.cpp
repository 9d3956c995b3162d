// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/outcome.hpp"

#include "sim/testing/campaign/outcome_json.hpp"
#include "sim/testing/campaign/running_test.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <nlohmann/json.hpp>
#include <sys/wait.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

namespace atomix::testing {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(failure_name, title, in_full, has_place)

namespace {

/// Visits what a child tells its parent.
template <class Visit>
void for_each_field(run_outcome& o, Visit visit) {
  visit(o.found);
  visit(o.violations);
  visit(o.difference);
  visit(o.seconds);
  visit(o.trace_hash);
  visit(o.sums);
  visit(o.places);
  visit(o.others);
  visit(o.is_branch);
}

using nlohmann::json;

std::string cause_of_death(const child_end& end) {
  if (end.seen.what != nullptr) return end.seen.what;
  if (WIFSIGNALED(end.status)) return absl::StrCat("was killed by signal ", WTERMSIG(end.status));
  return absl::StrCat("ended its process with exit code ", WEXITSTATUS(end.status));
}

// A sanitizer's report has the cause at its start; other output has it at its end.
std::string excerpt_of_errors(const std::string& errors) {
  constexpr std::size_t lines_max = 20;
  constexpr std::size_t line_size_max = 300;
  const std::vector<std::string> lines = absl::StrSplit(errors, '\n', absl::SkipEmpty());
  auto line = std::ranges::find_if(
      lines, [](const std::string& each) { return absl::StrContains(each, "Sanitizer: "); });
  if (line == lines.end()) line -= static_cast<std::ptrdiff_t>(std::min(lines.size(), lines_max));
  std::string text;
  for (std::size_t count = 0; count < lines_max && line != lines.end(); ++count, ++line)
    absl::StrAppend(&text, "    ", line->substr(0, line_size_max), "\n");
  return text;
}

sim::violation violation_of_death(const child_end& end) {
  const accident& seen = end.seen;
  sim::violation v{
      seen.is_hang ? hang_check : crash_check,
      "the run " + cause_of_death(end) + "\n",
      seen.at,
      seen.node.front() == '\0' ? "the experiment" : seen.node.data()};
  if (seen.depth != 0) v.sentence += "  stack:\n";
  seen.write_stack([&v](std::string_view line) { v.sentence += line; });
  if (!end.errors.empty()) v.sentence += "  standard error:\n" + excerpt_of_errors(end.errors);
  absl::StripTrailingAsciiWhitespace(&v.sentence);
  if (seen.step == 0) {
    // The moment is unknown, so the shrinker must execute each run to its end.
    v.at = sim::sim_time{1} << 62U;
    v.happened = 0;
  }
  return v;
}

}  // namespace

finding finding_of(const sim::violation& v) {
  return {v.property, v.sentence, v.where, std::chrono::nanoseconds{v.moment()}};
}

failure_name name_of_failure(const std::string& claim, const sim::place_notes& at) {
  if (at.place_of_failure.empty()) return {claim, claim};
  return {claim + ": " + at.place_of_failure, claim + ": " + at.line_of_failure, true};
}

// GoogleTest keeps a failed EXPECT in the memory of the child, where the test would never see it.
std::string answer_of(const std::function<run_outcome()>& run_one) {
  const bool had_failed = has_test_failed();
  run_outcome outcome = run_one();
  if ((outcome.ok() || outcome.is_accepted) && !had_failed && has_test_failed()) {
    if (!outcome.ok()) outcome.others.push_back(outcome.name());
    outcome.places.place_of_failure.clear();
    outcome.found = {
        expectation_check,
        "an assertion of GoogleTest failed in this run. Its message is in the output above",
        static_cast<sim::sim_time>(outcome.sums.simulated.count()),
        "the experiment"};
  }
  json fields;
  for_each_field(outcome, [&fields](const auto& field) { fields.push_back(field); });
  std::string answer;
  json::to_cbor(fields, answer);  // unlike JSON, it takes texts that are not UTF-8
  return answer;
}

run_outcome outcome_of(const child_end& end) {
  run_outcome outcome;
  if (end.answer) {
    const json fields = json::from_cbor(*end.answer);
    auto next = fields.begin();
    for_each_field(outcome, [&next](auto& field) { (next++)->get_to(field); });
    outcome.survived = end.seen.what;
  } else {
    outcome.found = violation_of_death(end);
    outcome.died_in_step = end.seen.step;
    outcome.sums.runs = outcome.sums.found = 1;
  }
  return outcome;
}

run_outcome try_in_child(
    const std::function<run_outcome()>& run_one,
    std::chrono::milliseconds hang_limit,
    const run_outcome& otherwise) {
  const auto end = run_in_child({[&run_one] { return answer_of(run_one); }, hang_limit, true});
  return end.ok() ? outcome_of(*end) : otherwise;
}

}  // namespace atomix::testing
