// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/connected_members.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {

void connected_members::greeted(peer_hello g) {
  own_.former_addresses.erase(g.address);
  stopping_.erase(g.id);
  if (g.is_stopping) stopping_.insert(g.id);
  greeted_[g.id] = std::move(g);
}

void connected_members::reached_by(node_id peer) {
  ATOMIX_CHECK(is_connected(peer), "a caller has greeted");
  reached_by_.insert(peer);
}

void connected_members::left(node_id peer) {
  greeted_.erase(peer);
  reached_by_.erase(peer);
}

void connected_members::renew(node_id self, std::string uuid) {
  ATOMIX_CHECK(!self.is_none(), "a member has a number");
  own_.self = self;
  own_.uuid = std::move(uuid);
  own_.replaces.clear();
  reached_by_.clear();
}

std::set<std::string> connected_members::names() const {
  std::set<std::string> found;
  for (const auto& [id, g] : greeted_)
    found.insert(g.name);
  return found;
}

bool connected_members::is_running(const raft::core& core, node_id member) const {
  if (member == own_.self) return true;
  const auto peers = core.peers();
  const auto peer = peers.find(member);
  return greeted_.contains(member) && peer != peers.end() && peer->second.active
         && (!peer->second.match.is_none()
             || core.members().kind_of(member) == member_kind::reserve);
}

bool connected_members::is_newcomer(node_id peer) const {
  const auto found = greeted_.find(peer);
  return found != greeted_.end() && found->second.is_new;
}

bool connected_members::has_newcomer(const raft::configuration& c) const {
  return std::any_of(greeted_.begin(), greeted_.end(), [&](const auto& other) {
    return other.second.is_new && !c.voters.contains(other.first)
           && !c.learners.contains(other.first);
  });
}

std::vector<node_id> connected_members::members_in(const raft::core& core) const {
  std::vector<node_id> found;
  const raft::configuration& c = core.members();
  for (const auto& [id, g] : greeted_)
    if (c.voters.contains(id) || c.members.contains(id)) found.push_back(id);
  return found;
}

std::vector<node_id> connected_members::peers_with(
    const raft::core& core, const std::string& feature) const {
  if (!own_.features.contains(feature)) return {};
  std::vector<node_id> found = members_in(core);
  std::erase_if(found, [&](node_id id) { return !greeted_.at(id).features.contains(feature); });
  return found;
}

std::string connected_members::lacks(const raft::configuration& c) const {
  for (const std::string& feature : c.features)
    if (!own_.features.contains(feature)) return feature;
  return {};
}

std::set<std::string> connected_members::offers_of(
    const raft::configuration& c, node_id member) const {
  const std::set<std::string>* all = nullptr;
  if (member == own_.self) {
    all = &own_.features;
  } else if (const auto there = greeted_.find(member); there != greeted_.end()) {
    all = &there->second.features;
  } else if (const auto recorded = c.members.find(member); recorded != c.members.end()) {
    all = &recorded->second.offers;
  }
  if (all == nullptr) return {};
  std::set<std::string> offers;
  for (const std::string& feature : *all)
    if (!is_on(c, feature)) offers.insert(offers.end(), feature);
  return logged_features(std::move(offers));
}

}  // namespace atomix::actors
