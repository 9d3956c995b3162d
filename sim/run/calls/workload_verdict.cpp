// SPDX-License-Identifier: Apache-2.0
#include "sim/run/calls/workload_verdict.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <map>

namespace atomix::sim {

std::string with_callers(
    const std::string& text,
    const checker::history& checked,
    std::span<const std::size_t> numbers,
    const std::vector<call_bar>& calls) {
  std::map<std::string, std::string> names;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    names["by process " + checker::to_text(checked.operations[i].process)] =
        "by " + calls[numbers[i]].caller;
  }
  return absl::StrReplaceAll(text, names);
}

absl::StatusOr<workload_verdict> judge_workload(
    const checker::workload& model,
    const std::string& name,
    std::span<const std::size_t> numbers,
    own_calls& all) {
  checker::history h;
  for (const std::size_t number : numbers)
    h.operations.push_back(all.calls[number].op);
  auto report = model.check(h);
  if (!report.ok()) return report.status();
  const std::string object = checker::brief_text(all.calls[numbers.front()].object());
  const std::string subject = model.joins_keys() ? checker::brief_text(name) : object;
  const bool is_unknown = report->answer == checker::verdict::unknown;
  const char* const prefix = is_unknown ? "undecided: " : report->anomalies.empty() ? "" : "not ";
  all.checked.others.push_back(
      absl::StrCat(prefix, model.property(), ", ", numbers.size(), " calls of ", subject));
  if (is_unknown) return workload_verdict{{}, subject + ": " + report->notes.front()};
  // With the model in the calls, `atomix check` gives the same verdict on the history file.
  for (const std::size_t number : numbers)
    all.calls[number].op.model = model.name();
  if (report->anomalies.empty()) return workload_verdict{};
  const bool names_model =
      !model.has_transactions() && !model.joins_keys() && model.property() == model.name();
  std::string sentence = absl::StrCat(
      subject, names_model ? " does not fit the model " : " is not ", model.property(), ".");
  for (checker::anomaly& found : report->anomalies) {
    for (std::string& each : found.sentences)
      each = with_callers(each, h, numbers, all.calls);
    sentence += "\n  " + text_of_anomaly(found, "    ");
  }
  mark_anomalies(report->anomalies, numbers, all.calls);
  const auto ended = [&](const checker::named_call& c) {
    return all.calls[numbers[c.number]].ended();
  };
  const call_bar& last =
      all.calls[numbers[std::ranges::max(report->anomalies.front().calls, {}, ended).number]];
  const std::string claim = absl::StrCat(consistency_check, " of ", name);
  return workload_verdict{violation{claim, sentence, last.ended(), last.caller, last.ended()}, {}};
}

}  // namespace atomix::sim
