// SPDX-License-Identifier: Apache-2.0
#include "sim/run/run_record.hpp"

#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

// Formats a duration. Short ones get tenths, because shrunk runs last less than a second.
std::string seconds_of(sim_duration time) {
  const std::uint64_t tenths = (time + second / 20) / (second / 10);
  if (tenths >= 100 || tenths % 10 == 0) return absl::StrCat((tenths + 5) / 10, " s");
  return absl::StrCat(tenths / 10, ".", tenths % 10, " s");
}

}  // namespace

void add_own_calls(std::vector<call_bar> own, run_record& record) {
  std::set<std::string> resources;
  std::int64_t first_process = 0;
  for (const call_bar& bar : record.calls) {
    resources.insert(bar.object());
    first_process = std::max(first_process, *bar.op.process.as<std::int64_t>() + 1);
  }
  const std::size_t first_call = record.calls.size();
  for (call_bar& bar : own) {
    *bar.op.process.as<std::int64_t>() += first_process;
    if (resources.contains(bar.object())) bar.op.key = bar.object() + " (own)";
    if (bar.proof) *bar.proof += first_call;
    if (!std::ranges::contains(record.lanes, bar.caller, &lane::name))
      record.lanes.push_back({bar.caller, false});
    record.calls.push_back(std::move(bar));
  }
}

run_record write_down(const run_traces& traces, const run_report& report) {
  run_record record;
  record.seed = report.scenario.seed;
  record.title =
      absl::StrCat(report.scenario.size_text(), " planned in ", seconds_of(report.scenario.time));
  record.trace_hash = report.trace_hash;
  record.valid = report.ok();
  record.duration = report.simulated;
  record.plan = report.scenario.faults_text();
  for (const violation& v : report.violations)
    record.findings.push_back({v.property, v.sentence, v.where, v.moment()});
  const std::string doubt = report.judged ? report.doubt : "the run ended before it was checked";
  if (report.ok() && !doubt.empty()) {
    record.valid = false;
    record.findings.push_back({"doubt", doubt, "", 0});
  }
  record.statistics["events"] = std::to_string(report.events);
  traces.recorded.fill(record);
  checked_calls checked = traces.own.checked;
  traces.deployed.write(record, checked);
  add_own_calls(traces.own.calls, record);
  mark_lost_write(record);
  if (report.scenario.has_cluster() || !record.calls.empty())
    record.statistics["history"] = checked.to_string();
  leave_out_calls(record, traces.until, "history.edn");
  return record;
}

std::optional<sim_time> better_end_of_record(const run_report& report) {
  if (report.record == nullptr || report.ok() || report.record->left_out.empty())
    return std::nullopt;
  const sim_time until = report.violations.front().moment() + 50 * millisecond;
  return until < report.simulated ? std::optional{until} : std::nullopt;
}

}  // namespace atomix::sim
