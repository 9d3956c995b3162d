// SPDX-License-Identifier: Apache-2.0
/// \file Members of a configuration, by name. For the rules of membership.
#pragma once

#include "raft/core/entry.hpp"

#include <absl/strings/str_join.h>

#include <set>
#include <string>

namespace atomix::actors {

/// Returns the members with this name. A voter and the learner that replaces it may have the same
/// name.
[[nodiscard]] inline std::set<node_id> members_called(
    const raft::configuration& c, const std::string& name) {
  std::set<node_id> found;
  for (const auto& [id, facts] : c.members)
    if (facts.name == name) found.insert(id);
  return found;
}

/// Returns the members' names, as in "n1, n2, n3".
[[nodiscard]] inline std::string names_of(const raft::configuration& c) {
  std::set<std::string> names;
  for (const auto& [id, facts] : c.members)
    names.insert(facts.name);
  return absl::StrJoin(names, ", ");
}

[[nodiscard]] inline std::string names_of_active(raft::configuration c) {
  for (const auto& [id, kind] : c.spares)
    c.members.erase(id);
  return names_of(c);
}

/// Removes a member from `c`. A learner that was to replace it stays as an ordinary learner.
inline void erase_member(raft::configuration& c, node_id id) {
  c.voters.erase(id);
  c.learners.erase(id);
  c.members.erase(id);
  c.spares.erase(id);
  std::erase_if(
      c.successors, [id](const auto& each) { return each.first == id || each.second == id; });
}

}  // namespace atomix::actors
