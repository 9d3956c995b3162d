// SPDX-License-Identifier: Apache-2.0
// Short ways to write a history, and to read what a workload finds in it.
#pragma once

#include "sim/checker/formats/edn.hpp"
#include "sim/checker/workload.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <string>

namespace atomix::checker {

inline std::string event_line(
    int process, const std::string& type, const std::string& f, const std::string& content) {
  return absl::StrCat(
      "{:process ", process, " :type :", type, " :f :", f, " :value ", content, "}\n");
}

/// A call that ends before the next one begins.
inline std::string call_lines(
    int process,
    const std::string& f,
    const std::string& argument,
    const std::string& result,
    const char* type = "ok") {
  return event_line(process, "invoke", f, argument) + event_line(process, type, f, result);
}

inline absl::StatusOr<anomaly_report> report_of(
    const std::string& model, const std::string& text, const char* initial = nullptr) {
  const auto made = workload::make(
      model, {}, initial == nullptr ? std::nullopt : std::optional{parse_value(initial).value()});
  if (!made.ok()) return made.status();
  text_stream stream{text};
  return made->check(stream, "h", {});
}

/// Returns the names of the anomalies, or else "valid", "unknown" or the error.
inline std::string finding_of(
    const std::string& model, const std::string& text, const char* initial = nullptr) {
  const auto report = report_of(model, text, initial);
  if (!report.ok()) return std::string{report.status().message()};
  if (report->answer != verdict::invalid)
    return report->answer == verdict::valid ? "valid" : "unknown";
  return absl::StrJoin(
      report->anomalies, " ", [](std::string* out, const anomaly& a) { out->append(a.name); });
}

}  // namespace atomix::checker
