// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/result_page.hpp"

#include "sim/testing/search/result_files.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>

namespace atomix::testing {
namespace {

constexpr const char* page_style = R"(
:root { color-scheme: light dark; --soft: #6b7685; --line: #8884; --bad: #d6353a; --good: #188a62; --known: #3b78dd; }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 62em; margin: 2em auto; padding: 0 1em; }
h1, h2, td { overflow-wrap: anywhere; }
h2 { font-size: 1.1em; margin-top: 2em; }
pre { font-size: 13px; padding: 1em; border: 1px solid var(--line); border-radius: 6px; overflow-x: auto; }
table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; padding: .3em 1em .3em 0; border-bottom: 1px solid var(--line); }
th, td + td { white-space: nowrap; }
.valid { color: var(--good); } .invalid { color: var(--bad); } .unknown { color: var(--soft); }
svg { width: 100%; font-size: 13px; } svg text { fill: var(--soft); }
svg polyline { fill: none; stroke-width: 2; } svg path { fill: none; stroke: var(--soft); }
)";

std::string page_text(std::string_view text) {
  return sim::html_text(escape_invalid_utf8(text, "\\x"));
}

std::string plot_of_places(const search_result& r) {
  constexpr double left = 70;
  constexpr double width = 810;
  constexpr double bottom = 230;
  constexpr double height = 200;
  const search_progress& end = r.progress.back();
  if (end.known_places == 0 || r.progress.size() == 1) return {};
  const auto x_of = [&end](const search_progress& at) {
    return left
           + width * static_cast<double>(at.real_time.count())
                 / static_cast<double>(end.real_time.count() + 1);
  };
  const auto line_of = [&](std::uint64_t search_progress::* count, const char* colour) {
    std::string points = absl::StrCat(left, ",", bottom);
    for (const search_progress& at : r.progress) {
      absl::StrAppendFormat(
          &points,
          " %.1f,%.1f",
          x_of(at),
          bottom - height * static_cast<double>(at.*count) / static_cast<double>(end.known_places));
    }
    return absl::StrFormat(R"svg(<polyline points="%s" stroke="var(--%s)"/>)svg", points, colour);
  };
  std::string svg = absl::StrFormat(
      R"svg(<h2>Places over time</h2><svg viewBox="0 0 900 260" role="img" aria-label="Places over time">
<path d="M70 25V230H880"/><text x="62" y="35" text-anchor="end">%1$d</text><text x="62" y="234" text-anchor="end">0</text>
<text x="880" y="250" text-anchor="end">%3$.1f s</text><text x="70" y="250">0 s</text>
<text x="70" y="14"><tspan fill="var(--known)">%1$d known</tspan>, <tspan fill="var(--good)">%2$d hit by a fault</tspan>,
<tspan fill="var(--bad)">first failure of a group</tspan></text>%4$s%5$s)svg",
      end.known_places,
      end.hit_places,
      static_cast<double>(end.real_time.count()) / 1'000,
      line_of(&search_progress::known_places, "known"),
      line_of(&search_progress::hit_places, "good"));
  for (const failure_group& each : r.groups) {
    absl::StrAppendFormat(
        &svg,
        R"svg(<circle cx="%.1f" cy="230" r="5" fill="var(--bad)"><title>%s</title></circle>)svg",
        x_of(each.first),
        page_text(each.title));
  }
  return svg + "</svg>\n";
}

std::string table_of_groups(const search_result& r) {
  if (r.groups.empty()) return "<p>No run has failed.</p>\n";
  std::string html = "<table><tr><th>Failure<th>Status<th>Runs<th>First in run\n";
  for (std::size_t i = 0; i < r.groups.size(); ++i) {
    const failure_group& each = r.groups[i];
    absl::StrAppendFormat(
        &html,
        "<tr><td><a href=\"#group-%d\">%s</a><td>%s<td>%d<td>%d\n",
        i + 1,
        page_text(each.title),
        each.is_known ? "known" : "new",
        each.runs,
        each.first.runs);
  }
  return html + "</table>\n";
}

std::string section_of_group(
    const failure_group& group, std::size_t number, const std::string& directory) {
  std::string html =
      absl::StrFormat("<h2 id=\"group-%d\">%s</h2>\n", number, page_text(group.title));
  if (const std::filesystem::path page = group.example.report; page.filename() == "timeline.html") {
    absl::StrAppendFormat(
        &html,
        "<p><a href=\"./%s\">The timeline of this run</a></p>\n",
        page_text(page.lexically_normal()
                      .lexically_relative(std::filesystem::path{directory}.lexically_normal())
                      .string()));
  }
  return absl::StrCat(html, "<pre>", page_text(text_of_group(group)), "</pre>\n");
}

}  // namespace

const char* name_of_verdict(const search_result& r) {
  if (r.ok()) return "valid";
  return verdict_of(r) == checker::verdict::invalid ? "invalid" : "unknown";
}

std::string page_of_result(const search_result& r, const search_options& limits) {
  std::string html = absl::StrFormat(
      R"(<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>%1$s: %2$s</title><style>%3$s</style><h1>%1$s: <span class="%2$s">%2$s</span></h1>
)",
      page_text(limits.name),
      name_of_verdict(r),
      page_style);
  html += table_of_groups(r) + plot_of_places(r);
  for (std::size_t i = 0; i < r.groups.size(); ++i)
    html += section_of_group(r.groups[i], i + 1, limits.report);
  return absl::StrCat(
      html, "<h2>All runs</h2>\n<pre>", page_text(r.overall.text()), "</pre></html>\n");
}

}  // namespace atomix::testing
