// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/founding.hpp"

#include "instrumentation/planted.hpp"
#include "raft/core/configuration.hpp"

#include <algorithm>
#include <iterator>

namespace atomix::actors {
namespace {

std::set<std::string> common(const std::set<std::string>& a, const std::set<std::string>& b) {
  std::set<std::string> both;
  std::set_intersection(a.begin(), a.end(), b.begin(), b.end(), std::inserter(both, both.begin()));
  return both;
}

// Returns the servers that may found the cluster. An empty server that waits to join is not one.
std::map<node_id, peer_hello> possible_founders(const connected_members& peers) {
  const std::vector<known_member>& listed = peers.own().listed;
  std::map<node_id, peer_hello> hellos = peers.hellos();
  std::erase_if(hellos, [&listed](const auto& each) {
    const peer_hello& g = each.second;
    return g.is_new && g.is_new->is_blank && g.is_new->joins
           && !std::ranges::contains(listed, g.name, &known_member::name);
  });
  return hellos;
}

raft::configuration first_configuration(const connected_members& peers) {
  const membership_setup& own = peers.own();
  raft::configuration c = as_new_cluster({}, own);
  c.voters.insert(own.self);
  c.members[own.self] = {own.uuid, own.name, own.address};
  for (const auto& [id, g] : possible_founders(peers)) {
    c.voters.insert(id);
    c.members[id] = {g.uuid, g.name, g.address};
    c.features = common(c.features, g.features);
    if (g.is_new->kind != member_kind::active) raft::make_spare(c, id, g.is_new->kind);
  }
  if (own.kind != member_kind::active) raft::make_spare(c, own.self, own.kind);
  own.messages.write_to(c);
  if (c.features.contains(feature_snapshots)) c.founded_at = own.begins_behind;
  return c;
}

}  // namespace

raft::configuration as_new_cluster(raft::configuration c, const membership_setup& own) {
  c.cluster = own.new_cluster;
  c.limits = own.limits;
  c.features = logged_features(own.features);
  return c;
}

std::map<std::string, std::string> blank_newcomers(const connected_members& peers) {
  const membership_setup& own = peers.own();
  std::map<std::string, std::string> seen{{own.name, own.uuid}};
  for (const auto& [id, g] : possible_founders(peers))
    if (g.is_new && g.is_new->is_blank) seen[g.name] = g.uuid;
  return seen;
}

std::set<std::string> expected_founders(const connected_members& peers) {
  const membership_setup& own = peers.own();
  std::set<std::string> names;
  if (!own.may_found && !own.has_init_order && !planted(bug::founds_although_forbidden))
    return names;
  for (const known_member& m : own.listed)
    names.insert(m.name);
  return names;
}

std::string why_kinds_prevent_founding(const connected_members& peers) {
  std::set<member_kind> kinds{peers.own().kind};
  for (const auto& [id, g] : possible_founders(peers))
    kinds.insert(g.is_new ? g.is_new->kind : member_kind::active);
  if (!kinds.contains(member_kind::active))
    return "A new cluster needs an active member: start one with --kind active.";
  return {};
}

/// The server with the lowest UUID writes the first entry once all founders see each other. The
/// others copy it.
std::optional<raft::input> form_cluster(const connected_members& peers) {
  const membership_setup& own = peers.own();
  for (const auto& [id, g] : peers.hellos()) {
    const auto first = raft::decode_configuration(g.founding.view());
    if (first.ok() && first->members.contains(own.self)) return raft::found{g.founding};
  }
  const std::set<std::string> names = expected_founders(peers);
  const auto seen = blank_newcomers(peers);
  const auto others = possible_founders(peers);
  const bool all_are_here = (!own.joins || own.has_init_order) && names.size() == seen.size()
                            && names.size() == others.size() + 1
                            && std::all_of(seen.begin(), seen.end(), [&](const auto& n) {
                                 return names.contains(n.first);
                               });
  if (!all_are_here) return std::nullopt;
  const bool all_agree = std::all_of(others.begin(), others.end(), [&](const auto& other) {
    const auto& n = other.second.is_new;
    return n && n->expected == names && n->seen == seen;
  });
  const bool is_first =
      std::all_of(seen.begin(), seen.end(), [&](const auto& n) { return own.uuid <= n.second; });
  if (!all_agree || !is_first || !why_kinds_prevent_founding(peers).empty()) return std::nullopt;
  return raft::found{shared_bytes{raft::encode(first_configuration(peers))}};
}

}  // namespace atomix::actors
