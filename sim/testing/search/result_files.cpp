// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/result_files.hpp"

#include "sim/report/text_sink.hpp"
#include "sim/testing/campaign/assertion_rows.hpp"
#include "sim/testing/search/result_page.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_replace.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>

namespace atomix::testing {
namespace {

double seconds_of(std::chrono::milliseconds time) {
  return std::chrono::duration<double>{time}.count();
}

nlohmann::ordered_json json_of_progress(const search_progress& at) {
  return {
      {"runs", at.runs},
      {"seconds", seconds_of(at.real_time)},
      {"cpu_seconds", seconds_of(at.cpu_time)},
      {"known_places", at.known_places},
      {"hit_places", at.hit_places},
      {"kept_runs", at.kept_runs},
      {"branches", at.branches}};
}

nlohmann::ordered_json json_of_group(const failure_group& group) {
  const result& example = group.example;
  const finding shown = example.shown.value_or(example.found.value_or(finding{}));
  return {
      {"title", group.title},
      {"claim", shown.claim},
      {"known", group.is_known},
      {"runs", group.runs},
      {"messages", group.messages},
      {"first", json_of_progress(group.first)},
      {"cause", example.cause},
      {"node", shown.where},
      {"sentence", shown.sentence},
      {"scenario_file", example.repro_file},
      {"report", example.report}};
}

std::string json_of_result(const search_result& r, const search_options& limits) {
  nlohmann::ordered_json j{
      {"name", limits.name}, {"verdict", name_of_verdict(r)}, {"aimed", limits.aims}};
  j.update(json_of_progress(r.progress.back()));
  j["inconclusive"] = r.overall.inconclusive;
  j["problem"] = r.overall.found.value_or(finding{}).sentence;
  j["remedy"] = r.overall.found.value_or(finding{}).remedy;
  j["groups"] = nlohmann::ordered_json::array();
  for (const failure_group& each : r.groups)
    j["groups"].push_back(json_of_group(each));
  j["assertions"] = nlohmann::ordered_json::array();
  for (const assertion_row& each : assertion_rows_of(r.overall.sums)) {
    j["assertions"].push_back(
        {{"claim", each.claim},
         {"result", each.words()},
         {"known", each.is_known},
         {"passes", each.passes},
         {"failures", each.failures}});
  }
  j["warnings"] = r.overall.sums.warnings;
  return j.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

// XML has no way to write most control characters, nor the last two characters of the first plane.
std::string xml_text(std::string_view text) {
  std::string plain = escape_invalid_utf8(text, "\\x");
  std::ranges::replace_if(
      plain,
      [](char c) { return static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\t'; },
      '?');
  return sim::html_text(absl::StrReplaceAll(plain, {{"\uFFFE", "?"}, {"\uFFFF", "?"}}));
}

// An assertion that was missed makes the verdict unknown, which is an error here.
std::string suite_of_assertions(const tally& sums, const std::string& name) {
  if (sums.assertions.empty()) return {};
  std::map<std::string, std::size_t> counts;
  std::string cases;
  for (const assertion_row& each : assertion_rows_of(sums)) {
    const std::string element = each.is_known        ? "skipped"
                                : each.is_missed()   ? "error"
                                : each.failures != 0 ? "failure"
                                                     : "";
    ++counts[element];
    absl::StrAppendFormat(
        &cases,
        R"(<testcase classname="%s.assertions" name="%s" time="0">%s</testcase>)"
        "\n",
        name,
        xml_text(each.claim),
        element.empty() ? "" : absl::StrFormat(R"(<%s message="%s"/>)", element, each.words()));
  }
  return absl::StrFormat(
      R"(<testsuite name="%s: assertions" tests="%d" failures="%d" errors="%d" skipped="%d">)"
      "\n%s</testsuite>\n",
      name,
      sums.assertions.size(),
      counts["failure"],
      counts["error"],
      counts["skipped"],
      cases);
}

// The search itself is a test case, so that a clean one does not look like a suite without tests.
std::string junit_of_result(const search_result& r, const search_options& limits) {
  const std::string name = xml_text(limits.name);
  const auto known = std::ranges::count_if(r.groups, &failure_group::is_known);
  const double seconds = seconds_of(r.progress.back().real_time);
  std::string xml = absl::StrFormat(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
      R"(<testsuite name="%1$s" tests="%2$d" failures="%3$d" errors="%4$d" skipped="%5$d" time="%6$.3f">)"
      "\n"
      R"(<testcase classname="%1$s" name="campaign" time="%6$.3f">)",
      name,
      r.groups.size() + 1,
      std::ssize(r.groups) - known,
      r.overall.ok() ? 0 : 1,
      known,
      seconds);
  if (const std::optional<finding>& problem = r.overall.found) {
    absl::StrAppendFormat(
        &xml,
        R"(<error message="%s">%s</error>)",
        xml_text(problem->sentence),
        xml_text(problem->remedy));
  }
  absl::StrAppend(&xml, "<system-out>", xml_text(r.overall.text()), "</system-out></testcase>\n");
  for (const failure_group& each : r.groups) {
    absl::StrAppendFormat(
        &xml,
        R"(<testcase classname="%1$s" name="%2$s" time="0"><%3$s message="%4$s in %5$d runs">%6$s</%3$s></testcase>)"
        "\n",
        name,
        xml_text(each.title),
        each.is_known ? "skipped" : "failure",
        each.is_known ? "known failure" : "failed",
        each.runs,
        xml_text(text_of_group(each)));
  }
  return xml + "</testsuite>\n" + suite_of_assertions(r.overall.sums, name) + "</testsuites>\n";
}

absl::Status ensure_directory(const std::filesystem::path& directory) {
  std::error_code error;
  if (!directory.empty()) std::filesystem::create_directories(directory, error);
  return error ? sim::file_error("create the directory", directory, error.value())
               : absl::OkStatus();
}

absl::Status write_file(const std::string& path, const std::string& text) {
  if (path.empty()) return absl::OkStatus();
  if (absl::Status made = ensure_directory(std::filesystem::path{path}.parent_path()); !made.ok())
    return made;
  sim::file_sink out{path};
  out.write(text);
  return out.close();
}

std::string path_of_page(const search_options& limits) {
  return limits.report.empty() ? ""
                               : (std::filesystem::path{limits.report} / "index.html").string();
}

}  // namespace

checker::verdict verdict_of(const search_result& r) {
  if (r.ok()) return checker::verdict::valid;
  if (!std::ranges::all_of(r.groups, &failure_group::is_known)) return checker::verdict::invalid;
  return r.overall.is_unknown() ? checker::verdict::unknown : checker::verdict::invalid;
}

std::string text_of_group(const failure_group& group) {
  const result& example = group.example;
  const finding shown = example.shown.value_or(example.found.value_or(finding{}));
  std::string text = absl::StrFormat(
      "%s\"%s\" is violated:\n  %s  %s: %s\n",
      example.cause,
      shown.claim,
      sim::show_time(static_cast<sim::sim_time>(shown.at.count())),
      shown.where,
      shown.sentence);
  if (example.smallest) absl::StrAppend(&text, "shrunk to:\n", example.smallest->to_string());
  return text + example.again + (example.report.empty() ? "" : "report: " + example.report + "\n");
}

absl::Status prepare_result_files(const search_options& limits, const std::string& directory) {
  if (!limits.json_file.empty() && limits.json_file == limits.junit_file)
    return absl::InvalidArgumentError("the JSON and the JUnit XML need a file each");
  return ensure_directory(directory);
}

absl::Status write_result_files(const search_result& r, const search_options& limits) {
  absl::Status written = write_file(limits.json_file, json_of_result(r, limits));
  written.Update(write_file(limits.junit_file, junit_of_result(r, limits)));
  written.Update(write_file(path_of_page(limits), page_of_result(r, limits)));
  return written;
}

}  // namespace atomix::testing
