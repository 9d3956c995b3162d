// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_list.hpp"

#include "raft/base/edit_distance.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>

namespace atomix::sim {
namespace {

// The number of words in `name` if each begins a word of `text`, as "stall" does in
// "client-stalled". Otherwise 0.
std::size_t count_stems(std::string_view name, std::string_view text) {
  const std::string words = "-" + std::string{text};
  const std::vector<std::string> stems = absl::StrSplit(std::string{name}, '-');
  const auto begins_word = [&words](const std::string& stem) {
    return words.contains("-" + stem);
  };
  return std::ranges::all_of(stems, begins_word) ? stems.size() : 0;
}

// A typing error comes first, then another form of the same words, then any similar name.
std::string_view nearest_name(
    std::string_view unknown, const std::vector<std::string_view>& known) {
  constexpr std::size_t typing_errors_max = 2;
  const auto distance = std::bind_front(edit_distance, unknown);
  const auto stems = [unknown](std::string_view name) {
    return count_stems(name, unknown);
  };
  const std::string_view by_letters = std::ranges::min(known, {}, distance);
  if (distance(by_letters) <= typing_errors_max) return by_letters;
  const std::string_view by_words = std::ranges::max(known, {}, stems);
  if (stems(by_words) != 0) return by_words;
  return 2 * distance(by_letters) < unknown.size() ? by_letters : std::string_view{};
}

absl::StatusOr<std::set<fault_kind>> kinds_called(
    const std::string& name, const std::set<fault_kind>& all) {
  if (name == "all") return all;
  if (name == "none") return std::set<fault_kind>{};
  std::vector<std::string_view> known{"all", "none"};
  for (const fault_kind kind : known_fault_kinds()) {
    if (!can_be_listed(kind)) continue;
    if (to_string(kind) == name) return std::set{kind};
    known.push_back(to_string(kind));
  }
  const auto append = [](std::string* out, std::string_view each) {
    out->append(each);
  };
  return absl::InvalidArgumentError(
      absl::StrFormat(
          "No fault is called \"%s\".%s There are: %s.",
          name,
          suggest_fault_name(name, known),
          absl::StrJoin(known, ", ", append)));
}

}  // namespace

std::string suggest_fault_name(
    std::string_view unknown, const std::vector<std::string_view>& known) {
  const std::string nearest{nearest_name(unknown, known)};
  return nearest.empty() ? "" : " Did you mean \"" + nearest + "\"?";
}

absl::StatusOr<std::set<fault_kind>> parse_fault_list(
    std::string_view text,
    const std::set<fault_kind>& all,
    const std::function<absl::Status(fault_kind)>& may_name) {
  std::set<fault_kind> chosen;
  bool has_all = false;  // which may be no kind at all
  for (const auto part : absl::StrSplit(absl::string_view{text.data(), text.size()}, ',')) {
    const std::string word{absl::StripAsciiWhitespace(part)};
    const bool is_left_out = word.starts_with('-');
    const auto named = kinds_called(word.substr(is_left_out ? 1 : 0), all);
    if (!named.ok()) return named.status();
    has_all = has_all || word == "all";
    if (is_left_out && chosen.empty() && !has_all) {
      return absl::InvalidArgumentError(
          absl::StrFormat("'%s' leaves out nothing: write \"all,%s\"", word, word));
    }
    if (is_left_out) {
      for (const fault_kind kind : *named)
        chosen.erase(kind);
      continue;
    }
    if (may_name && word != "all" && !named->empty()) {
      if (absl::Status allowed = may_name(*named->begin()); !allowed.ok()) return allowed;
    }
    chosen.insert(named->begin(), named->end());
  }
  return chosen;
}

absl::StatusOr<std::set<fault_kind>> parse_fault_kinds(std::string_view text) {
  return parse_fault_list(text, {all_fault_kinds().begin(), all_fault_kinds().end()});
}

}  // namespace atomix::sim
