// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/result.hpp"

#include "sim/testing/campaign/assertion_rows.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/world/engine/time.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <ostream>

namespace atomix::testing {
namespace {

std::string show(const finding& f) {
  const auto at = static_cast<sim::sim_time>(f.at.count());
  return absl::StrCat("  ", sim::show_time(at), "  ", f.where, ": ", f.sentence, "\n");
}

std::string show_counts(const char* caption, const std::map<std::string, std::uint64_t>& counts) {
  if (counts.empty()) return {};
  return absl::StrCat(
      "  ", caption, ": ", absl::StrJoin(counts, ", ", absl::PairFormatter(" ")), "\n");
}

std::string show_faults(const tally& sums) {
  std::string idle;
  for (const std::string& kind : sums.planned_faults) {
    if (!sums.faults.contains(kind))
      absl::StrAppend(&idle, idle.empty() ? "  without effect: " : ", ", kind);
  }
  return show_counts("faults", sums.faults) + idle + (idle.empty() ? "" : "\n");
}

std::string show_crashes(const tally& sums) {
  if (sums.crashes == 0) return {};
  return absl::StrFormat(
      "  files: %d crashes, %d of them in a file call; %d power cuts lost changes\n",
      sums.crashes,
      sums.crashes_in_file_calls,
      sums.lossy_power_cuts);
}

std::string show_other_disk(bool happens_there) {
  if (happens_there) return "this also happens on a disk like ext4\n";
  return "this needs the weakest disk that POSIX allows, it seems: on a disk like ext4 the same\n"
         "faults did not cause it. "
         + hints().to_choose_ext4 + " plays all seeds on that disk\n";
}

std::string show_sometimes(const tally& sums) {
  std::string text;
  for (const auto& [claim, count] : sums.sometimes)
    absl::StrAppend(&text, text.empty() ? "  sometimes: \"" : ", \"", claim, "\" ", count);
  return text.empty() ? text : text + "\n";
}

std::string show_warnings(const tally& sums) {
  constexpr std::size_t shown_max = 20;
  std::string text;
  std::size_t count = 0;
  for (const std::string& warning : sums.warnings) {
    if (++count <= shown_max) absl::StrAppend(&text, "  warning: ", warning, "\n");
  }
  if (count > shown_max)
    absl::StrAppend(&text, "  and ", count - shown_max, " more in result::sums.warnings\n");
  return text;
}

std::string show_sums(const result& r) {
  const tally& sums = r.sums;
  std::string text = absl::StrFormat(
      "%d runs, %d %s seconds: %d calls (%d acknowledged, %d failed, %d unknown)",
      r.runs,
      sums.simulated.count() / 1'000'000'000,
      r.is_real ? "real" : "simulated",
      sums.calls,
      sums.acknowledged,
      sums.failed,
      sums.unknown);
  if (!r.is_real && r.has_cluster)
    absl::StrAppend(&text, ", ", sums.elections, " elections, ", sums.restarts, " restarts");
  text += "\n";
  if (r.inconclusive != 0) {
    absl::SubstituteAndAppend(
        &text,
        "  unknown: $0 runs had too few successful calls, or a step that hit nobody\n",
        r.inconclusive);
  }
  return text + show_faults(sums) + show_crashes(sums) + show_counts("guests", sums.guests)
         + show_counts(
             "system calls that are not modelled, and have failed", sums.missing_system_calls)
         + show_sometimes(sums) + text_of_assertions(sums) + show_warnings(sums);
}

}  // namespace

bool result::is_unknown() const {
  return found && !found->remedy.empty();
}

std::string result::text() const {
  std::string text;
  if (found && is_unknown()) {
    text = absl::StrCat("the verdict is unknown: ", found->sentence, "\n  ", found->remedy, "\n");
    text += again;
  } else if (found) {
    text = cause;
    absl::SubstituteAndAppend(
        &text, "\"$0\" is violated with seed $1:\n$2", found->claim, seed, show(*found));
    if (smallest)
      absl::StrAppend(&text, "shrunk to:\n", smallest->to_string(), "which shows:\n", show(*shown));
    if (!calls.empty()) absl::StrAppend(&text, "its calls:\n", calls);
    if (happens_on_ext4) text += show_other_disk(*happens_on_ext4);
    text += again;
  }
  if (!report.empty()) absl::StrAppend(&text, "report: ", report, "\n");
  return text + show_sums(*this);
}

std::ostream& operator<<(std::ostream& out, const result& r) {
  return out << r.text();
}

}  // namespace atomix::testing
