// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_page.hpp"

#include "sim/report/history_record.hpp"
#include "sim/report/timeline.hpp"
#include "sim/world/record/marks.hpp"

#include <algorithm>
#include <filesystem>

namespace atomix::tools {

check_page::check_page(const checker::history& h, std::string command)
    : record_(sim::record_of_history(h)) {
  record_.command = std::move(command);
}

void check_page::add_finding(std::string check, std::string sentence, std::size_t call) {
  const sim::call_bar& blamed = record_.calls[call];
  record_.findings.push_back(
      {std::move(check), std::move(sentence), blamed.caller, blamed.ended()});
}

void check_page::add(const checker::check_report& report, std::span<const std::size_t> numbers) {
  constexpr std::size_t failures_max = 20;
  for (const checker::part_report& part : report.parts) {
    for (std::size_t k = 0; k < part.order.size(); ++k)
      record_.calls[numbers[part.order[k]]].order = k + 1;
    if (part.answer != checker::verdict::invalid || record_.findings.size() >= failures_max)
      continue;
    const std::size_t failing = numbers[part.failing.value_or(0)];
    sim::call_bar& wrong = record_.calls[failing];
    wrong.impossible = true;
    wrong.order.reset();
    wrong.why = part.explanation;
    if (!part.named.empty() && record_.calls[numbers[part.named.front()]].op.ret < wrong.op.call)
      wrong.proof = numbers[part.named.front()];
    add_finding(
        "linearizability of " + (wrong.object().empty() ? "the object" : wrong.object()),
        part.explanation,
        failing);
  }
}

void check_page::add(
    const checker::anomaly_report& report,
    std::span<const std::size_t> numbers,
    const std::string& property) {
  record_.statistics["checked"] = property;
  sim::mark_anomalies(report.anomalies, numbers, record_.calls);
  for (const checker::anomaly& found : report.anomalies) {
    add_finding(
        "consistency", sim::text_of_anomaly(found, ""), numbers[found.calls.front().number]);
  }
}

void check_page::add_doubt(const std::string& why) {
  doubts_.push_back(why);
}

absl::Status check_page::write(const std::string& path) && {
  constexpr std::size_t calls_after_failure = 1'000;
  if (record_.findings.empty() && !doubts_.empty())
    record_.findings.push_back({"doubt", doubts_.front(), "", 0});
  record_.valid = record_.findings.empty();
  const auto wrong = std::ranges::find(record_.calls, true, &sim::call_bar::impossible);
  const auto last = static_cast<std::size_t>(wrong - record_.calls.begin()) + calls_after_failure;
  sim::leave_out_calls(
      record_,
      last < record_.calls.size() ? record_.calls[last].began() : record_.duration,
      "the history");
  std::error_code ignored;  // opening the file reports the error
  std::filesystem::create_directories(std::filesystem::path{path}.parent_path(), ignored);
  sim::file_sink out{path};
  sim::write_timeline(record_, out);
  return out.close();
}

}  // namespace atomix::tools
