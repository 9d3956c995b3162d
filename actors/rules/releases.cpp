// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/releases.hpp"

#include "actors/rules/features.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>

namespace atomix::actors {

std::string oldest_release_with(const std::set<std::string>& features) {
  const std::map<std::string, int> minor_versions{
      {feature_successors, 2},
      {feature_of_version("group", 1), 4},
      {feature_of_version("tasks", 1), 4},
      {feature_deletion_notices, 5},
      {feature_of_version("lock", 1), 5},
      {feature_of_version("election", 1), 5},
      {feature_of_version("topic", 1), 5},
      {feature_of_version("queue", 1), 5},
      {feature_of_version("multimap", 1), 5},
      {feature_of_version("$access", 1), 6},
      {feature_kinds, 7},
      {feature_of_type("atomix.semaphore"), 7},
      {feature_of_type("atomix.shared_lock"), 7},
      {feature_of_type("atomix.barrier"), 7},
      {feature_of_type("atomix.store"), 8},
      {feature_of_version("atomix.semaphore", 1), 9},
      {feature_of_version("atomix.barrier", 1), 9},
      {feature_of_version("tasks", 2), 9},
      {feature_of_version("atomix.store", 1), 10},
      {feature_of_version("$access", 2), 10},
      {feature_balance_goal, 11},
      {feature_of_version("tasks", 3), 12},
      {feature_of_version("tasks", 4), 12},
      {feature_of_version("atomix.store", 2), 12},
      {feature_of_version("atomix.store", 3), 13},
      {feature_of_version("counter", 1), 14},
      {feature_of_version("$access", 3), 14},
      {feature_protected_grants, 14}};
  int minor = 1;
  for (const auto& [feature, since] : minor_versions)
    if (features.contains(feature)) minor = std::max(minor, since);
  return absl::StrCat("0.", minor, ".0");
}

}  // namespace atomix::actors
