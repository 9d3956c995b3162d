// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/goal.hpp"

#include "actors/base/escaped_text.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

// Names in `configuration::limits`. They are on disk.
constexpr const char* voters_limit = "quorum_hint";
constexpr const char* backups_limit = "backup_count";
constexpr const char* goal_is_set_limit = "balance_is_set";

/// The options of this server and of the connected members, by name.
using options_by_name = std::multimap<std::string, balance_goal>;

options_by_name heard_options(const connected_members& peers, const raft::configuration& c) {
  options_by_name heard{{peers.own().name, peers.own().balance}};
  for (const auto& [id, g] : peers.hellos())
    if (c.members.contains(id) || c.voters.contains(id)) heard.emplace(g.name, g.balance);
  return heard;
}

bool have_equal_options(const options_by_name& heard) {
  return std::ranges::all_of(
      heard, [&heard](const auto& each) { return each.second == heard.begin()->second; });
}

bool are_all_heard(const connected_members& peers, const raft::configuration& c) {
  return !c.members.empty() && std::ranges::all_of(c.members, [&peers](const auto& member) {
    return member.first == peers.own().self || peers.is_connected(member.first);
  });
}

/// Returns the goal that the configuration should hold, or nothing if it should hold none.
std::optional<balance_goal> goal_to_record(
    const connected_members& peers, const raft::configuration& c) {
  if (is_goal_set(c)) return recorded_goal(c);
  if (!are_all_heard(peers, c) || !have_equal_options(heard_options(peers, c)))
    return recorded_goal(c);
  return peers.own().balance.is_on() ? std::optional{peers.own().balance} : std::nullopt;
}

void write_goal(raft::configuration& c, const balance_goal& goal) {
  c.limits[voters_limit] = goal.quorum_hint;
  c.limits[backups_limit] = goal.backup_count;
}

/// Formats the members' options: "n1, n2: --quorum-hint 3 --backup-count 1; n3: none".
std::string options_text(const options_by_name& heard) {
  std::map<std::string, std::vector<std::string>> names;
  for (const auto& [name, goal] : heard) {
    const std::string options =
        absl::StrCat("--quorum-hint ", goal.quorum_hint, " --backup-count ", goal.backup_count);
    names[goal.is_on() ? options : "none"].push_back(escaped(name));
  }
  return absl::StrJoin(names, "; ", [](std::string* out, const auto& each) {
    absl::StrAppend(out, absl::StrJoin(each.second, ", "), ": ", each.first);
  });
}

std::string unused_options_text(options_by_name heard, const balance_goal& goal, bool is_set) {
  const std::string in_force =
      goal.is_on()
          ? absl::Substitute(
                "The goal stays at $0 active and $1 passive.", goal.quorum_hint, goal.backup_count)
          : "Balancing is off.";
  if (!is_set) {
    if (have_equal_options(heard)) return {};
    return absl::Substitute(
        "The options for balancing disagree ($0). $1 Give all members the same options, or use: "
        "atomix balance set",
        options_text(heard),
        in_force);
  }
  std::erase_if(
      heard, [&goal](const auto& each) { return !each.second.is_on() || each.second == goal; });
  if (heard.empty()) return {};
  return absl::Substitute(
      "Options for balancing are ignored ($0), because a command has set the goal. $1 Leave these "
      "options out, or use: atomix balance set",
      options_text(heard),
      in_force);
}

}  // namespace

std::optional<balance_goal> recorded_goal(const raft::configuration& c) {
  const auto voters = c.limits.find(voters_limit);
  const auto backups = c.limits.find(backups_limit);
  if (voters == c.limits.end() || backups == c.limits.end()) return std::nullopt;
  return balance_goal{voters->second, backups->second};
}

bool is_goal_set(const raft::configuration& c) {
  return c.limits.contains(goal_is_set_limit);
}

void set_goal(raft::configuration& c, const balance_goal& goal) {
  ATOMIX_CHECK(
      c.features.contains(feature_balance_goal), "every leader follows a goal that is set");
  write_goal(c, goal);
  c.limits[goal_is_set_limit] = 1;
}

void record_options(const connected_members& peers, raft::configuration& c) {
  if (const auto goal = goal_to_record(peers, c)) return write_goal(c, *goal);
  c.limits.erase(voters_limit);
  c.limits.erase(backups_limit);
}

balance_goal goal_in_force(const connected_members& peers, const raft::configuration& c) {
  balance_goal goal = peers.own().balance;
  if (!goal.is_on() && !recorded_goal(c)) return {};
  if (const auto recorded = goal_to_record(peers, c)) return *recorded;
  if (!goal.is_on() || !have_equal_options(heard_options(peers, c))) return {};
  if (!are_all_heard(peers, c))
    goal.quorum_hint = std::max<std::uint64_t>(goal.quorum_hint, c.voters.size());
  return goal;
}

balance_status report_goal(const connected_members& peers, const raft::configuration& c) {
  const balance_goal goal = goal_in_force(peers, c);
  const bool is_set = is_goal_set(c);
  return {
      goal.quorum_hint,
      goal.backup_count,
      is_set,
      unused_options_text(heard_options(peers, c), goal, is_set)};
}

}  // namespace atomix::actors
