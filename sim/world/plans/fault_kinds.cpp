// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_plan.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include <algorithm>

namespace atomix::sim {
namespace {

const std::vector<kind_facts>& known_kinds() {
  static const auto all = [] {
    using enum kind_facts::trait;
#define ATOMIX_FAULT_KIND(kind, shortest, longest, traits, meaning) \
  {#kind, shortest, longest, traits},
    std::vector<kind_facts> rows{ATOMIX_FAULT_KINDS(ATOMIX_FAULT_KIND)};
#undef ATOMIX_FAULT_KIND
    for (kind_facts& row : rows) {
      std::ranges::replace(row.name, '_', '-');
      const std::string effect = absl::StrReplaceAll(row.name, {{"process-", ""}});
      row.effect = fault_kind(std::ranges::find(rows, effect, &kind_facts::name) - rows.begin());
    }
    return rows;
  }();
  return all;
}

std::vector<fault_kind> kinds_that(bool (*is_wanted)(fault_kind)) {
  std::vector<fault_kind> kinds;
  for (std::size_t i = 0; i < known_kinds().size(); ++i)
    if (is_wanted(fault_kind(i))) kinds.push_back(fault_kind(i));
  return kinds;
}

}  // namespace

const kind_facts& facts_of(fault_kind kind) {
  return known_kinds()[static_cast<std::size_t>(kind)];
}

const std::vector<fault_kind>& known_fault_kinds() {
  static const auto all = kinds_that([](fault_kind) { return true; });
  return all;
}

const std::vector<fault_kind>& all_fault_kinds() {
  static const auto all =
      kinds_that([](fault_kind kind) { return !needs_processes(kind) && kind != fault_kind::cut; });
  return all;
}

absl::StatusOr<std::set<fault_kind>> parse_fault_kinds(std::string_view text) {
  if (text == "all") return std::set(all_fault_kinds().begin(), all_fault_kinds().end());
  const auto all = kinds_that([](fault_kind kind) { return kind != fault_kind::cut; });
  std::set<fault_kind> chosen;
  if (text == "none") return chosen;
  for (const auto part : absl::StrSplit(absl::string_view{text.data(), text.size()}, ',')) {
    const std::string name{part};
    const auto found =
        std::ranges::find(all, name, [](fault_kind kind) { return to_string(kind); });
    if (found != all.end()) {
      chosen.insert(*found);
      continue;
    }
    std::string known = "all, none";
    for (const fault_kind kind : all)
      known.append(", ").append(to_string(kind));
    return absl::InvalidArgumentError(
        absl::StrFormat("No fault is called \"%s\"; there are: %s.", name, known));
  }
  return chosen;
}

}  // namespace atomix::sim
