// SPDX-License-Identifier: Apache-2.0
// What other members, clients and the operator are told about the members.
#include "actors/base/version.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/membership.hpp"

#include "raft/base/planted.hpp"
#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>

namespace atomix::actors {

peer_hello membership::introduction(const raft::core& core) const {
  const raft::configuration& c = core.members();
  peer_hello g;
  g.id = own_.self;
  g.name = own_.name;
  g.uuid = own_.uuid;
  g.address = own_.address;
  g.features = own_.features;
  g.program = version;
  g.is_stopping = stopping_.contains(own_.self);
  g.balance = own_.balance;
  g.is_in_memory = own_.is_in_memory;
  const bool is_member = core.is_member();
  if (is_member) g.cluster = c.cluster;
  g.configured = core.configured_by().index;
  g.is_certain = !core.is_cluster_tentative();
  if (g.configured == index_t{1}) g.founding = shared_bytes{raft::encode(c)};
  if (!is_member) {
    const bool is_blank = core.view().last.index.is_none();
    g.is_new = newcomer{expected(), newcomers(), own_.joins, own_.replaces, is_blank, reached_by_};
    g.is_new->kind = own_.kind;
    g.is_new->reserve_at = own_.reserve_at;
    if (g.is_certain) g.is_new->log_of = c.cluster;
  }
  return g;
}

/// A copy of a cluster neither dials its original nor sends clients there.
std::string membership::usable_address(const raft::member_facts& facts) const {
  if (!own_.former_addresses.contains(facts.address) || planted(bug::copy_dials_original))
    return facts.address;
  if (facts.name == own_.name) return own_.address;
  for (const known_member& m : own_.listed)
    if (m.name == facts.name) return m.address;
  return {};
}

std::vector<known_member> membership::members(const raft::core& core) const {
  const raft::configuration& c = newest(core);
  if (format_1::is_in_use(c)) return own_.listed;
  std::vector<known_member> all;
  all.reserve(c.members.size());
  for (const auto& [id, facts] : c.members)
    all.push_back({id, facts.name, usable_address(facts), !c.learners.contains(id), c.kind_of(id)});
  std::stable_sort(
      all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

std::string membership::why_not_taken_in() const {
  const std::string& place = own_.replaces.empty() ? own_.name : own_.replaces;
  for (const auto& [id, g] : greeted_) {
    if (g.name != place || g.is_new) continue;
    return absl::StrCat(
        own_.name,
        " waits for the place of ",
        place,
        ", which is still running at ",
        g.address,
        ".");
  }
  const bool knows_cluster =
      std::ranges::any_of(greeted_, [](const auto& g) { return !g.second.is_new; });
  if (own_.is_in_memory && !own_.joins && !knows_cluster) {
    return own_.name + " keeps its data in memory, and finds no member with data. To found an empty cluster, start all members with --new-cluster, once.";
  }
  if (const std::string old = who_lacks(feature_kinds);
      !old.empty() && own_.kind != member_kind::active)
    return why_not_on(feature_kinds, {old}) + ".";
  if (!reached_by_.empty()) {
    return absl::StrCat(
        own_.name, " waits to be taken in. That needs a leader, and its log says what is missing.");
  }
  return absl::StrCat(
      own_.name,
      " has an empty data directory, and no member of its cluster has connected to it at ",
      own_.address,
      ". Check that the members run, and that they can reach this address",
      own_.joins ? " (--address)."
                 : ". To found a new cluster, start it without --no-new-cluster.");
}

std::string membership::what_is_missing(const raft::core& core) const {
  const raft::configuration& c = newest(core);
  std::vector<std::string> names;
  if (c.voters.empty()) {
    if (own_.joins || !own_.may_found) return why_not_taken_in();
    const std::set<std::string> connected = heard();
    for (const std::string& name : expected())
      if (name != own_.name && !connected.contains(name)) names.push_back(name);
    if (names.empty()) return why_kinds_prevent_founding();
    return absl::StrCat(
        own_.name,
        " has an empty data directory and waits for ",
        absl::StrJoin(names, ", "),
        ". Start the members that are missing. If one will never come, start all others with a "
        "list without it: that begins an empty cluster, so do not if it has ever held data.");
  }
  for (const auto& [id, facts] : c.members) {
    if (id == own_.self || greeted_.contains(id) || c.spares.contains(id)) continue;
    for (const auto& [other, g] : greeted_)
      if (g.is_new && g.name == facts.name && !c.members.contains(other)) names.push_back(g.name);
  }
  if (names.empty()) return {};
  return absl::StrCat(
      absl::StrJoin(names, ", "),
      names.size() == 1 ? " has" : " have",
      " lost the data directory, and too few of the other members of ",
      names_of_active(c),
      " are running to go on. Start those, or bring the old data directories back. If they are "
      "lost for good, ",
      own_.is_in_memory ? "save this member's data before it stops: atomix snapshot save --stale"
                        : "see: atomix recover --help");
}

}  // namespace atomix::actors
