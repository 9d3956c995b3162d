// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/known_failures.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>

namespace atomix::testing {
namespace {

// The title of a guest's failure is "CLAIM: ROLE", or "CLAIM: ROLE: LOCATION".
bool is_title_of_guest(const std::string& text, const sim::system_description& about) {
  return !text.starts_with('^') && std::ranges::any_of(about.nodes, [&text](const auto& node) {
    return absl::StrContains(text + ": ", ": " + node.role + ": ");
  });
}

absl::Status wrong_entry(const std::string& text, absl::string_view cause) {
  return absl::InvalidArgumentError(
      absl::StrCat(
          "known: '", visible(text), "': ", cause, ". Write \\ before a special character"));
}

}  // namespace

absl::StatusOr<known_failure> known_failure::of(
    const std::string& text, const sim::system_description& about) {
  known_failure made;
  made.text_ = text;
  if (is_title_of_guest(text, about)) return made;
  for (const absl::string_view each : absl::StrSplit(text, '\n', absl::SkipEmpty{})) {
    const std::string line{each};
    if (const auto alone = guest::pattern::of(line); !alone.ok())
      return wrong_entry(text, alone.status().message());
    // Alone, such a ")" stands for itself. Below, it would close our group.
    if (guest::pattern::of("(" + line).ok()) return wrong_entry(text, "a ) has no (");
    const auto words = guest::pattern::of(absl::StrCat("(^|\\b|\\W)(", line, ")($|\\b|\\W)"));
    const auto whole = guest::pattern::of(absl::StrCat("^(", line, ")$"));
    if (!words.ok() || !whole.ok()) return wrong_entry(text, "no regular expression");
    made.of_words_.push_back(*words);
    made.of_whole_claim_.push_back(*whole);
  }
  return made;
}

// A title without a location cannot be told from a pattern, and may be part of another title.
bool known_failure::accepts(const failure_name& failed) const {
  const std::vector<guest::pattern>& patterns = failed.has_place ? of_words_ : of_whole_claim_;
  const auto fits = [&](const std::string& title) {
    return absl::StripAsciiWhitespace(title) == absl::StripAsciiWhitespace(text_)
           || std::ranges::any_of(patterns, [&](const auto& each) { return each.is_in(title); });
  };
  return fits(failed.title) || fits(failed.in_full);
}

std::string known_failure::warning_if_idle() const {
  if (!of_words_.empty()) return "no failure matches the known pattern '" + visible(text_) + "'";
  return "no failure has the known title '" + visible(text_)
         + "'. If it is a pattern, begin it with ^";
}

}  // namespace atomix::testing
