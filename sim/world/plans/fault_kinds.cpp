// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fault_plan.hpp"

#include <absl/strings/str_replace.h>

#include <algorithm>

namespace atomix::sim {
namespace {

const std::vector<kind_facts>& known_kinds() {
  static const auto all = [] {
    using enum kind_facts::trait;
#define ATOMIX_FAULT_KIND(kind, name, shortest, longest, traits, meaning) \
  {name, shortest, longest, traits},
    std::vector<kind_facts> rows{ATOMIX_FAULT_KINDS(ATOMIX_FAULT_KIND)};
#undef ATOMIX_FAULT_KIND
    for (kind_facts& row : rows) {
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
      kinds_that([](fault_kind kind) { return !needs_processes(kind) && can_be_listed(kind); });
  return all;
}

}  // namespace atomix::sim
