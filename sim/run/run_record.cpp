// SPDX-License-Identifier: Apache-2.0
#include "sim/run/run_record.hpp"

#include "sim/run/check_calls.hpp"
#include "sim/run/record_calls.hpp"
#include "sim/service/wire/wire_words.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>

#include <string>

namespace atomix::sim {
namespace {

/// The search budget for all objects; seconds at worst. It is a count, so that no clock decides.
constexpr std::size_t report_configurations_max = 200'000;

// Formats a duration. Short ones get tenths, because shrunk runs last less than a second.
std::string seconds_of(sim_duration time) {
  const std::uint64_t tenths = (time + second / 20) / (second / 10);
  if (tenths >= 100 || tenths % 10 == 0) return absl::StrCat((tenths + 5) / 10, " s");
  return absl::StrCat(tenths / 10, ".", tenths % 10, " s");
}

// The names are keys in results.edn; `page/words.js` has the labels of the page.
void tell_figures(const run_report& report, run_record& record) {
  auto& figures = record.statistics;
  const auto put = [&figures](const char* name, std::uint64_t value) {
    figures[name] = std::to_string(value);
  };
  put("events", report.events);
  if (!report.scenario.has_cluster()) return;
  put("elections", report.elections);
  put("ends of replicas", report.restarts);
  put("entries committed", report.committed);
  put("steps of actors", report.actor_steps);
  put("sessions", report.clients.sessions);
}

checked_calls write_resource_calls(const run_traces& traces, run_record& record) {
  const judgement all =
      judge_and_place(traces.book, traces.log, traces.around, {.machines = traces.machines});
  record.calls = record_calls(traces.book, all.places, traces.words);
  mark_calls(all.history_violations, record.calls);
  checker::search_limits limits;
  limits.configurations = report_configurations_max;
  return check_calls(record.calls, limits);
}

}  // namespace

void use_words_of(const system_under_test& system, recorder& events, recorder_log& log) {
  log.speak_also(system.words());
  events.describe_messages(system.message_words());
  events.describe_writes([more = system.words(), own = system.message_words()](
                             std::string_view bytes) { return write_words(bytes, more, own); });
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
  tell_figures(report, record);
  traces.recorded.fill(record);
  traces.recorded_log.fill(record);

  const bool has_cluster = report.scenario.has_cluster();
  checked_calls checked = traces.own.checked;
  if (has_cluster) checked.add(write_resource_calls(traces, record));
  add_own_calls(traces.own.calls, record);
  if (has_cluster || !record.calls.empty()) record.statistics["history"] = checked.to_string();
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
