// SPDX-License-Identifier: Apache-2.0
/// \file The access rules as a value: the machine changes it, and gateways check copies of it.
#pragma once

#include "resources/access/access.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources::access {

/// Name and type of the resource that holds the rules.
inline constexpr const char* system_name = "$access";

/// Members may call resources of this type on behalf of other principals.
inline constexpr std::string_view type_with_callers = "atomix.store";
/// The principal of a member that calls on its own behalf. It may write, and read the rules. No
/// certificate has this name.
inline constexpr std::string_view member_principal{"\0member", 7};

/// Whether a new rule with this text is for a prefix, even if its author does not say so.
[[nodiscard]] inline bool looks_like_prefix(std::string_view text) {
  return text.empty() || text.ends_with('/') || text.ends_with(':');
}

struct rules {
  /// By principal, then by prefix or name.
  std::map<std::string, std::map<std::string, access_level>> by_principal;
  /// By principal, those of its rules that are for one name. The machine saves them separately.
  std::map<std::string, std::set<std::string>> exact = {};

  [[nodiscard]] bool is_exact(const std::string& principal, const std::string& text) const {
    const auto found = exact.find(principal);
    return found != exact.end() && found->second.contains(text);
  }

  [[nodiscard]] bool are_on() const { return !by_principal.empty(); }
  /// The highest level of all rules that match. Without any rule everybody owns everything.
  [[nodiscard]] access_level level(const std::string& principal, std::string_view resource) const {
    if (!are_on()) return access_level::own;
    if (principal == member_principal) return access_level::write;
    access_level highest = access_level::none;
    const auto found = by_principal.find(principal);
    if (found == by_principal.end()) return highest;
    for (const auto& [text, granted] : found->second) {
      if (resource.starts_with(text) && (resource == text || !is_exact(principal, text)))
        highest = std::max(highest, granted);
    }
    return highest;
  }
  [[nodiscard]] bool is_administrator(const std::string& principal) const {
    return level(principal, "") == access_level::own;
  }
  [[nodiscard]] bool may_read(const std::string& principal, std::string_view resource) const {
    if (resource == system_name)
      return principal == member_principal || is_administrator(principal);
    return level(principal, resource) >= access_level::read;
  }
  /// Returns the rules of one principal. They count as turned on even if it has none.
  [[nodiscard]] rules of(const std::string& principal) const {
    rules own;
    auto& granted = own.by_principal[principal];
    if (by_principal.contains(principal)) granted = by_principal.at(principal);
    if (exact.contains(principal)) own.exact[principal] = exact.at(principal);
    return own;
  }
  auto state() { return std::tie(by_principal); }
};

}  // namespace atomix::resources::access
