// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/failure_views.hpp"

#include "sim/run/scenario/scenario_file.hpp"
#include "sim/testing/campaign/running_test.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstddef>
#include <vector>

namespace atomix::testing {
namespace {

bool is_found_by_parent(const sim::violation& v) {
  return v.property == crash_check || v.property == hang_check || v.property == expectation_check;
}

std::string shortened(const checker::value& v) {
  constexpr std::size_t bytes_max = 200;
  const std::string text = checker::to_text(v);
  return text.size() > bytes_max ? text.substr(0, bytes_max) + " ..." : text;
}

std::string answer_text(const sim::call_bar& call) {
  if (call.is_open()) return "has no answer yet";
  if (call.is_ok()) return call.has_result ? "returns " + shortened(call.op.result) : "succeeds";
  const bool has_failed = call.op.known == checker::certainty::failed;
  return absl::StrCat(
      has_failed ? "fails" : "has an unknown outcome", call.error.empty() ? "" : ": ", call.error);
}

std::string line_of(const sim::call_bar& call) {
  const std::string argument = call.op.argument.is_nil() ? "" : " " + shortened(call.op.argument);
  const std::string text = absl::StrCat(
      call.caller, " ", call.object(), ": ", call.op.f, argument, " ", answer_text(call));
  const std::string end = call.is_open() ? "" : ", at " + sim::show_time(call.ended());
  return absl::StrCat("  ", sim::show_time(call.began()), "  ", visible(text), end, "\n");
}

}  // namespace

// Holds and other events have a limit each, so that many holds do not hide a crash.
std::string cause_of(const run_outcome& outcome) {
  int holds_left = 3;
  int others_left = 6;
  std::size_t hidden = 0;
  std::string text;
  const auto& events = outcome.places.events;
  for (auto each = events.rbegin(); each != events.rend(); ++each) {
    if (each->at > outcome.found.moment()) continue;
    if (--(each->is_hold ? holds_left : others_left) < 0) {
      ++hidden;
    } else {
      text.insert(0, absl::StrCat("  ", sim::show_time(each->at), "  ", each->text, "\n"));
    }
  }
  if (outcome.ok() || text.empty()) return {};
  if (hidden == 0) return "cause:\n" + text;
  return absl::StrCat("cause:\n  (", hidden, " earlier events are not shown)\n", text);
}

std::string scenario_file_of(const runner& runs, const failure& shown, const run_outcome& first) {
  sim::repro file{
      shown.what, runs.system().bug, shown.outcome.found.property, shown.outcome.found.sentence};
  for (const auto& [line, lives] : first.sums.host_files)
    file.host_files.push_back(line);
  return sim::to_json(file, runs.about());
}

sim::run_record record_of(const runner& runs, const failure& shown) {
  sim::run_options how = runs.plain_options();
  how.record = true;
  if (shown.outcome.died_in_step.value_or(0) != 0)
    how.until_event = *shown.outcome.died_in_step - 1;
  sim::run_record record = *sim::run(shown.what, how).record;
  if (const sim::violation& v = shown.outcome.found; is_found_by_parent(v)) {
    record.valid = false;
    record.findings.insert(record.findings.begin(), {v.property, v.sentence, v.where, v.moment()});
  }
  const auto& claim = shown.outcome.found.property;
  const auto own = std::ranges::find(record.findings, claim, &sim::reported_violation::check);
  if (own != record.findings.end()) std::rotate(record.findings.begin(), own, own + 1);
  return record;
}

std::string write_report_of(sim::run_record record, const sim::report_place& place) {
  const std::string directory = place.path_of(record);
  if (!record.repro.empty())
    record.command = command_again("ATOMIX_REPLAY", path_from_start(directory + "/repro.json"));
  record.command = from_any_directory(record.command);
  const absl::Status written = sim::write_report(record, place);
  return written.ok() ? directory + "/timeline.html" : std::string{written.message()};
}

std::string calls_until(sim::sim_time moment, const sim::run_record& record) {
  constexpr std::size_t shown_max = 20;
  std::vector<const sim::call_bar*> calls;
  for (const sim::call_bar& each : record.calls)
    if (!each.implied && each.began() <= moment) calls.push_back(&each);
  std::ranges::stable_sort(calls, {}, &sim::call_bar::began);
  const std::size_t hidden = calls.size() - std::min(calls.size(), shown_max);
  std::string text;
  if (hidden != 0) text = absl::StrCat("  (", hidden, " earlier calls are not shown)\n");
  for (std::size_t i = hidden; i < calls.size(); ++i)
    text += line_of(*calls[i]);
  return text;
}

}  // namespace atomix::testing
