// SPDX-License-Identifier: Apache-2.0
// Which features the members have, and when a leader turns one on.
#include "actors/base/escaped_text.hpp"
#include "actors/base/version.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/membership.hpp"
#include "actors/rules/space_rules.hpp"

#include "raft/base/planted.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <utility>

namespace atomix::actors {

std::string membership::who_lacks(const std::string& feature) const {
  for (const auto& [id, g] : greeted_)
    if (!g.features.contains(feature)) return g.name;
  return {};
}

std::string membership::lacks(const raft::configuration& c) const {
  for (const std::string& feature : c.features)
    if (!own_.features.contains(feature)) return feature;
  return {};
}

std::vector<node_id> membership::peers_with(
    const raft::core& core, const std::string& feature) const {
  std::vector<node_id> found;
  if (!own_.features.contains(feature)) return found;
  const raft::configuration& c = core.members();
  for (const auto& [id, g] : greeted_) {
    const bool is_member = c.voters.contains(id) || c.members.contains(id);
    if (is_member && g.features.contains(feature)) found.push_back(id);
  }
  return found;
}

std::string membership::programs() const {
  std::set<std::string> all{absl::StrCat(own_.name, " runs ", version)};
  for (const auto& [id, g] : greeted_) {
    all.insert(
        absl::StrCat(g.name, " runs ", g.program.empty() ? "0.2.0 or older" : escaped(g.program)));
  }
  return absl::StrJoin(all, ", ");
}

/// What the member says now, or else what the log has recorded.
std::set<std::string> membership::offers_of(const raft::configuration& c, node_id member) const {
  const std::set<std::string>* all = nullptr;
  if (member == own_.self) {
    all = &own_.features;
  } else if (const auto there = greeted_.find(member); there != greeted_.end()) {
    all = &there->second.features;
  } else if (const auto recorded = c.members.find(member); recorded != c.members.end()) {
    all = &recorded->second.offers;
  }
  // Every further feature needs a log that can name it.
  if (all == nullptr || (format_1::is_in_use(c) && !all->contains(feature_format_2))) return {};
  std::set<std::string> offers;
  for (const std::string& feature : *all)
    if (!is_on(c, feature)) offers.insert(offers.end(), feature);
  return logged_features(std::move(offers));
}

pending_features membership::pending(const raft::core& core) const {
  const raft::configuration& c = newest(core);
  pending_features found;
  if (c.voters.empty()) return found;
  std::multimap<std::string, std::set<std::string>> offers;  // by the name of the member
  for (const known_member& m : members(core)) {
    if (planted(bug::absent_member_ignored) && m.id != own_.self && !greeted_.contains(m.id))
      continue;
    for (const std::string& feature : offers.emplace(m.name, offers_of(c, m.id))->second)
      found.try_emplace(feature);
  }
  for (auto& [feature, lacking] : found) {
    for (const auto& [name, offered] : offers)
      if (!offered.contains(feature)) lacking.push_back(name);
  }
  return found;
}

void membership::review_wanted(const raft::core& core) {
  const bool leads = core.view().role == raft::role_name::leader;
  if (!leads || wanted_quota_ == quota_of(core.members())) wanted_quota_.reset();
  if (!leads) wanted_.clear();
  if (wanted_.empty()) return;
  const pending_features now = pending(core);
  std::erase_if(wanted_, [&now](const std::string& feature) {
    const auto found = now.find(feature);
    return found == now.end() || !found->second.empty();
  });
}

void membership::turn_on_wanted(const raft::core& core, raft::configuration& c) const {
  const bool wants_all = planted(bug::features_come_unasked);
  if (wanted_.empty() && !wants_all) return;
  for (const auto& [feature, lacking] : pending(core))
    if (lacking.empty() && (wants_all || wanted_.contains(feature))) c.features.insert(feature);
}

}  // namespace atomix::actors
