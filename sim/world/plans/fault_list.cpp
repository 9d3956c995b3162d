// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_list.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>

#include <array>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 8> kinds_of_verbs{{
    {"kill", "killed"},
    {"stop", "stopped"},
    {"pause", "paused"},
    {"stall", "client-stalled"},
    {"power-cut", "power-loss"},
    {"isolate", "isolated"},
    {"fail-sync", "failed-sync"},
    {"fail-write", "failed-write"},
}};

absl::StatusOr<std::set<fault_kind>> kinds_called(
    const std::string& name, const std::set<fault_kind>& all) {
  if (name == "all") return all;
  if (name == "none") return std::set<fault_kind>{};
  const std::string wanted = as_kind_name(name);
  std::string known = "all, none";
  for (const fault_kind kind : known_fault_kinds()) {
    if (!can_be_listed(kind)) continue;
    if (to_string(kind) == wanted) return std::set{kind};
    known.append(", ").append(to_string(kind));
  }
  return absl::InvalidArgumentError(
      absl::StrFormat("No fault is called \"%s\"; there are: %s.", name, known));
}

}  // namespace

std::string as_kind_name(std::string_view name) {
  constexpr std::string_view of_process = "process-";
  const std::size_t prefix = name.starts_with(of_process) ? of_process.size() : 0;
  for (const auto& [verb, kind] : kinds_of_verbs)
    if (name.substr(prefix) == verb) return std::string{name.substr(0, prefix)}.append(kind);
  return std::string{name};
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
