// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/assertion_rows.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <array>
#include <cstddef>

namespace atomix::testing {

const char* assertion_row::words() const {
  constexpr std::array all{
      "failed", "never reached", "never true", "passed", "passed, not reached"};
  return all.at(static_cast<std::size_t>(is));
}

std::vector<assertion_row> assertion_rows_of(const tally& sums) {
  using enum assertion_row::result;
  std::vector<assertion_row> rows;
  for (const auto& [claim, counts] : sums.assertions) {
    const auto count = [&counts](const char* name) {
      return counts.contains(name) ? counts.at(name) : 0;
    };
    const auto without_pass = count("required") == 0  ? not_reached
                              : count("reached") == 0 ? never_reached
                                                      : never_true;
    const auto is = count("failed") != 0 ? failed : count("passed") != 0 ? passed : without_pass;
    rows.push_back(
        {is, claim, is < passed && count("known") != 0, count("passed"), count("failed")});
  }
  std::ranges::stable_sort(rows, {}, &assertion_row::is);
  return rows;
}

std::string text_of_assertions(const tally& sums) {
  if (sums.assertions.empty()) return {};
  static constexpr char format[] = "  %-22s %8s %8s  %s\n";
  std::string text = absl::StrFormat(format, "RESULT", "PASSES", "FAILURES", "ASSERTION");
  for (const assertion_row& each : assertion_rows_of(sums)) {
    absl::StrAppendFormat(
        &text,
        format,
        absl::StrCat(each.words(), each.is_known ? " (known)" : ""),
        absl::StrCat(each.passes),
        absl::StrCat(each.failures),
        visible(each.claim));
  }
  return text;
}

}  // namespace atomix::testing
