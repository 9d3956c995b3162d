// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search.hpp"

#include "sim/testing/search/result_files.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <ostream>

namespace atomix::testing {

namespace {

// Different messages may be different bugs, which the title does not tell apart.
std::string lines_of_messages(const failure_group& group) {
  if (group.messages.size() < 2) return {};
  std::string text;
  std::uint64_t others = group.runs;
  for (const auto& [message, runs] : group.messages) {
    absl::StrAppendFormat(&text, "  %d with %s\n", runs, message);
    others -= runs;
  }
  return others == 0 ? text : text + absl::StrFormat("  %d with other messages\n", others);
}

}  // namespace

bool search_result::ok() const {
  return overall.ok() && std::ranges::all_of(groups, &failure_group::is_known);
}

std::string search_result::text() const {
  std::string text;
  for (const failure_group& each : groups)
    text += each.is_known ? "" : text_of_group(each) + "\n";
  for (const failure_group& each : groups) {
    absl::StrAppendFormat(
        &text,
        "%s in %d of %d runs: %s\n",
        each.is_known ? "known failure" : "failure",
        each.runs,
        overall.runs,
        each.title);
    text += lines_of_messages(each);
  }
  text += overall.text();
  if (!progress.empty() && progress.back().known_places != 0) {
    absl::StrAppendFormat(
        &text,
        "  places: %d known, %d hit by a fault\n",
        progress.back().known_places,
        progress.back().hit_places);
    absl::StrAppendFormat(
        &text,
        "  corpus: %d kept runs; %d runs began at a checkpoint\n",
        progress.back().kept_runs,
        progress.back().branches);
  }
  return text;
}

std::ostream& operator<<(std::ostream& out, const search_result& r) {
  return out << r.text();
}

}  // namespace atomix::testing
