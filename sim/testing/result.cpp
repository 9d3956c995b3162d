// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/result.hpp"

#include "sim/engine/time.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <ostream>

namespace atomix::testing {
namespace {

std::string show(const finding& f) {
  const auto at = static_cast<sim::sim_time>(f.at.count());
  return absl::StrCat("  ", sim::show_time(at), "  ", f.where, ": ", f.sentence, "\n");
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
  if (!r.is_real)
    absl::StrAppend(&text, ", ", sums.elections, " elections, ", sums.restarts, " restarts");
  text += "\n";
  if (r.inconclusive != 0) {
    absl::StrAppend(
        &text,
        "  unknown: ",
        r.inconclusive,
        " runs had too few successful calls, or a step that hit nobody\n");
  }
  std::string faults;
  for (const auto& [kind, count] : sums.faults)
    absl::StrAppend(&faults, faults.empty() ? "  faults: " : ", ", kind, " ", count);
  return faults.empty() ? text : text + faults + "\n";
}

}  // namespace

std::string result::text() const {
  std::string text;
  if (found && found->claim == inconclusive_claim) {
    text = "the verdict is unknown: " + found->sentence + "\n" + again;
  } else if (found) {
    absl::StrAppend(
        &text,
        "\"",
        found->check.empty() ? found->claim : found->check,
        "\" is violated with seed ",
        seed,
        ":\n",
        show(*found));
    if (smallest)
      absl::StrAppend(&text, "shrunk to:\n", smallest->to_string(), "which shows:\n", show(*shown));
    text += again;
  }
  if (!report.empty()) absl::StrAppend(&text, "report: ", report, "\n");
  return text + show_sums(*this);
}

std::ostream& operator<<(std::ostream& out, const result& r) {
  return out << r.text();
}

}  // namespace atomix::testing
