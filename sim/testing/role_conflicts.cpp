// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/role_conflicts.hpp"

#include "sim/guest/ip/address.hpp"
#include "sim/testing/guest_role.hpp"
#include "sim/world/engine/numbered_names.hpp"
#include "sim/world/plans/plan_file.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <set>

namespace atomix::testing {
namespace {

using role_list = std::vector<experiment::named_role>;

const guest::role_settings* settings_of(const experiment::named_role& role) {
  const guest_role* const guest = guest_in(role.main);
  return guest == nullptr ? nullptr : guest->settings();
}

std::optional<role_conflict> conflict_of_hosts(const role_list& roles) {
  std::map<std::string, std::string> names;  // with the roles that have them
  std::map<std::optional<guest::ip_address>, std::string> addresses;
  for (const experiment::named_role& role : roles) {
    for (const std::string& name : names_of_nodes(role)) {
      const auto [other, is_new] = names.try_emplace(sim::spelled(name), role.name);
      if (is_new) continue;
      return {
          {role.name,
           absl::StrCat("names: a node of ", other->second, " is called ", name, " too")}};
    }
    const guest::role_settings* const settings = settings_of(role);
    if (settings == nullptr) continue;
    for (const std::string& text : settings->options.addresses) {
      if (role.count > 1) return {{role.name, "addresses: they are for a single node"}};
      const auto [other, is_new] = addresses.try_emplace(guest::ip_address::parse(text), role.name);
      if (!is_new)
        return {{role.name, absl::StrCat("addresses: ", other->second, " has ", text, " too")}};
    }
  }
  return std::nullopt;
}

std::string mistake_in_dependency(
    const role_list& roles, const std::string& name, const std::string& condition) {
  const auto other = std::ranges::find(roles, name, &experiment::named_role::name);
  const guest::role_settings* const settings = other == roles.end() ? nullptr : settings_of(*other);
  if (settings == nullptr) return "no role with a command is called '" + visible(name) + "'";
  if (other->how.after_faults) return name + " starts only after the faults";
  const testing::command_options& options = settings->options;
  if (condition == "ready" && options.container && (options.ready + options.health.command).empty())
    return name + " has no health check, so nothing tells when it is ready";
  if (condition == "completed" && settings->restart.after_success)
    return name + R"( never completes, because it always restarts. Give it the restart "no")";
  return {};
}

std::optional<role_conflict> conflict_of_order(const role_list& roles) {
  std::map<std::string, std::set<std::string>> waiting;  // with the roles that each waits for
  for (const experiment::named_role& role : roles) {
    const guest::role_settings* const settings = settings_of(role);
    if (settings == nullptr) continue;
    for (const auto& [name, condition] : settings->options.depends_on) {
      const std::string wrong = mistake_in_dependency(roles, name, condition);
      if (!wrong.empty()) return {{role.name, "depends_on: " + wrong}};
      waiting[role.name].insert(name);
    }
  }
  const auto waits = [&waiting](const std::string& name) {
    return waiting.contains(name);
  };
  const auto may_start = [&waits](const auto& each) {
    return std::ranges::none_of(each.second, waits);
  };
  while (!waiting.empty()) {
    const auto next = std::ranges::find_if(waiting, may_start);
    if (next == waiting.end())
      return {{waiting.begin()->first, "depends_on: it waits for roles that wait for each other"}};
    waiting.erase(next);
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::string> names_of_nodes(const experiment::named_role& role) {
  return role.how.names.empty() ? sim::numbered_names(role.name.c_str(), role.count)
                                : role.how.names;
}

std::optional<role_conflict> conflict_among(const role_list& roles) {
  return conflict_of_hosts(roles).or_else([&roles] { return conflict_of_order(roles); });
}

}  // namespace atomix::testing
