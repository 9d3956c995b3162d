// SPDX-License-Identifier: Apache-2.0
/// \file The access rules at each index of a log, as docs/operate/security.md describes them.
#pragma once

#include "resources/access/access.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

class reference_rules {
 public:
  /// Requires, for both: `at` is after all earlier changes. Only `is_prefix` makes a prefix.
  void set(index_t at, const access_rule& rule) {
    table next = versions_.rbegin()->second;
    next[{rule.principal, rule.prefix}] = rule;
    if (rule.level == access_level::none) next.erase({rule.principal, rule.prefix});
    versions_[at] = std::move(next);
  }
  void clear(index_t at) { versions_[at] = {}; }

  /// Returns the principal's access once the entry `at` has been applied.
  [[nodiscard]] access_level after(
      index_t at, const std::string& principal, const std::string& resource) const {
    const table& rules = std::prev(versions_.upper_bound(at))->second;
    access_level highest = rules.empty() ? access_level::own : access_level::none;
    for (const auto& [key, rule] : rules) {
      const bool matches =
          rule.is_prefix ? resource.starts_with(rule.prefix) : resource == rule.prefix;
      if (rule.principal == principal && matches) highest = std::max(highest, rule.level);
    }
    return highest;
  }
  /// Returns the rules of one principal, after the entry `at` has been applied.
  [[nodiscard]] std::vector<access_rule> of(index_t at, const std::string& principal) const {
    std::vector<access_rule> own;
    for (const auto& [key, rule] : std::prev(versions_.upper_bound(at))->second)
      if (rule.principal == principal) own.push_back(rule);
    return own;
  }
  /// Whether no entry after `first`, up to `last`, has set or cleared rules.
  [[nodiscard]] bool are_unchanged(index_t first, index_t last) const {
    return versions_.upper_bound(first) == versions_.upper_bound(std::max(first, last));
  }
  /// Returns the principal's access just before the entry `at`. Requires: `at` is not none.
  [[nodiscard]] access_level before(
      index_t at, const std::string& principal, const std::string& resource) const {
    return after(index_t{at.value() - 1}, principal, resource);
  }

 private:
  using table = std::map<std::pair<std::string, std::string>, access_rule>;  // principal, prefix

  std::map<index_t, table> versions_{{index_t{}, {}}};
};

}  // namespace atomix::sim
