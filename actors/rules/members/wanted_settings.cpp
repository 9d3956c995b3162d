// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/wanted_settings.hpp"

#include "actors/rules/format_1.hpp"
#include "actors/rules/members/goal.hpp"
#include "actors/rules/space_rules.hpp"

#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"

namespace atomix::actors {

void wanted_settings::review(const raft::configuration& c, const pending_features& pending) {
  if (quota_ == quota_of(c)) quota_.reset();
  const bool has_goal = is_goal_set(c) && goal_ == recorded_goal(c);
  if (has_goal || !c.features.contains(feature_balance_goal)) goal_.reset();
  std::erase_if(features_, [&pending](const std::string& feature) {
    const auto found = pending.find(feature);
    return found == pending.end() || !found->second.empty();
  });
}

void wanted_settings::apply(const pending_features& pending, raft::configuration& c) const {
  ATOMIX_CHECK(!format_1::is_in_use(c), "a log of format 1 has no settings");
  const bool wants_all = planted(bug::features_come_unasked);
  for (const auto& [feature, lacking] : pending)
    if (lacking.empty() && (wants_all || features_.contains(feature))) c.features.insert(feature);
  if (quota_) c.limits[quota_limit] = *quota_;
  if (goal_) set_goal(c, *goal_);
}

}  // namespace atomix::actors
