// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/failure_views.hpp"

#include "sim/run/scenario/scenario_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstddef>
#include <iterator>

namespace atomix::testing {
namespace {

bool is_found_by_parent(const sim::violation& v) {
  return v.property == crash_check || v.property == hang_check || v.property == expectation_check;
}

}  // namespace

std::string cause_of(const run_outcome& played) {
  constexpr std::ptrdiff_t shown_max = 6;
  const auto& events = played.places.events;
  auto next = events.begin();
  const auto end = std::ranges::upper_bound(events, played.found.at, {}, &sim::place_event::at);
  if (played.ok() || next == end) return {};
  std::string text = "cause:\n";
  if (const std::ptrdiff_t hidden = std::distance(next, end) - shown_max; hidden > 0) {
    absl::StrAppend(&text, "  (", hidden, " earlier events are not shown)\n");
    std::advance(next, hidden);
  }
  for (; next != end; ++next)
    absl::StrAppend(&text, "  ", sim::show_time(next->at), "  ", next->text, "\n");
  return text;
}

std::string scenario_file_of(const player& runs, const failure& shown, const run_outcome& first) {
  sim::repro file{shown.what, "", shown.played.found.property, shown.played.found.sentence};
  for (const auto& [line, lives] : first.sums.host_files)
    file.host_files.push_back(line);
  return sim::to_json(file, runs.about());
}

sim::run_record record_of(const player& runs, const failure& shown) {
  sim::run_options how = runs.plain_options();
  how.record = true;
  if (shown.played.died_in_step.value_or(0) != 0) how.until_event = *shown.played.died_in_step - 1;
  sim::run_record record = *sim::run(shown.what, how).record;
  if (const sim::violation& v = shown.played.found; is_found_by_parent(v)) {
    record.valid = false;
    record.findings.insert(record.findings.begin(), {v.property, v.sentence, v.where, v.moment()});
  }
  return record;
}

}  // namespace atomix::testing
