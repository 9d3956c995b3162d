// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/reports.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/version.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/members/founding.hpp"

#include "instrumentation/planted.hpp"
#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::actors {
namespace {

/// A copy of a cluster neither dials its original nor sends clients there.
std::string usable_address(const connected_members& peers, const raft::member_facts& facts) {
  const membership_setup& own = peers.own();
  if (!own.former_addresses.contains(facts.address) || planted(bug::copy_dials_original))
    return facts.address;
  if (facts.name == own.name) return own.address;
  for (const known_member& m : own.listed)
    if (m.name == facts.name) return m.address;
  return {};
}

bool knows_cluster(const connected_members& peers) {
  return std::ranges::any_of(peers.hellos(), [](const auto& g) { return !g.second.is_new; });
}

bool may_found_now(const membership_setup& own) {
  return (own.may_found && !own.joins) || own.has_init_order;
}

// A refusal is out of date once all servers of the list are empty.
bool is_refused_by_cluster(const membership& known) {
  const membership_setup& own = known.peers.own();
  if (known.last_refusal.empty() || !own.own_cluster.empty()) return false;
  const auto blank = blank_newcomers(known.peers);
  return own.listed.empty() || !std::ranges::all_of(own.listed, [&](const known_member& m) {
           return blank.contains(m.name);
         });
}

std::string why_not_taken_in(const connected_members& peers) {
  const membership_setup& own = peers.own();
  const std::string& place = own.replaces.empty() ? own.name : own.replaces;
  for (const auto& [id, g] : peers.hellos()) {
    if (g.name != place || g.is_new) continue;
    return absl::Substitute(
        "$0 waits for the place of $1, which is still running at $2.", own.name, place, g.address);
  }
  if (!own.own_cluster.empty()) {
    return absl::StrCat(
        own.name,
        " has lost its log, and waits until a leader of its cluster admits it. That needs a "
        "majority of the voters without it. If those are lost for good, see: atomix recover "
        "--help");
  }
  if (own.is_in_memory && !own.joins && !knows_cluster(peers)) {
    return own.name + " keeps its data in memory, and finds no member with data. To found an empty cluster, run atomix init, or start all members with --new-cluster, once.";
  }
  if (!knows_cluster(peers) && !own.listed.empty() && own.replaces.empty()) {
    return absl::Substitute(
        "$0 has an empty data directory, and no member of its cluster has connected to it at $1. "
        "If the cluster exists, check that the members run and can reach this address; if a volume "
        "is not mounted, mount it and restart its member. To create a new cluster, start all "
        "members and run atomix init.",
        own.name,
        own.address);
  }
  if (!peers.callers().empty()) {
    return absl::StrCat(
        own.name, " waits to be taken in. That needs a leader, and its log says what is missing.");
  }
  return absl::Substitute(
      "$0 has an empty data directory, and no member of its cluster has connected to it at $1. "
      "Check that the members run, and that they can reach this address$2",
      own.name,
      own.address,
      own.joins ? " (--address)." : ".");
}

std::string who_waits_for_init(const connected_members& peers) {
  for (const auto& [id, g] : peers.hellos()) {
    if (!g.is_new || !g.is_new->is_blank || !g.is_new->expected.empty()) continue;
    if (!expected_founders(peers).contains(g.name)) continue;
    return absl::Substitute(
        "$0 is ready to create a new cluster, but $1 waits for atomix init.",
        peers.own().name,
        g.name);
  }
  return {};
}

// A founder counts as connected when it has dialled this member.
std::string why_not_founded(const connected_members& peers) {
  const membership_setup& own = peers.own();
  const std::set<std::string> connected = peers.names();
  std::vector<std::string> names;
  for (const std::string& name : expected_founders(peers))
    if (name != own.name && !connected.contains(name)) names.push_back(name);
  if (names.empty()) {
    const std::string kinds = why_kinds_prevent_founding(peers);
    return kinds.empty() ? who_waits_for_init(peers) : kinds;
  }
  return absl::Substitute(
      "$0 has an empty data directory and waits for $1 to connect to it at $2. If they run, check "
      "that this address is right in the list of each member. Otherwise start them. If one will "
      "never come, start all others with a list without it: that begins an empty cluster, so do "
      "not if it has ever held data.",
      own.name,
      absl::StrJoin(names, ", "),
      own.address);
}

std::string why_restored_member_waits(const membership_setup& own) {
  return absl::Substitute(
      "$0 was restored or recovered, and waits for a majority of its list, because other servers "
      "may have been restored too. Start the others with empty data directories. To run it alone, "
      "start it with --cluster $0=$1, and without --join.",
      own.name,
      own.address);
}

}  // namespace

peer_hello own_hello(const membership& known, const raft::core& core) {
  const membership_setup& own = known.peers.own();
  const raft::configuration& c = core.members();
  peer_hello g;
  g.id = own.self;
  g.name = own.name;
  g.uuid = own.uuid;
  g.address = own.address;
  g.features = own.features;
  g.program = version;
  g.is_stopping = known.peers.is_stopping(own.self);
  g.balance = own.balance;
  g.is_in_memory = own.is_in_memory;
  const bool is_member = core.is_member();
  if (is_member) g.cluster = c.cluster;
  g.configured = core.configured_by().index;
  g.configured_term = core.configured_by().term;
  g.is_certain = !core.is_cluster_tentative();
  if (g.configured == std::max(c.founded_at, index_t{1}))
    g.founding = shared_bytes{raft::encode(c)};
  if (!is_member) {
    const bool is_blank = core.view().last.index.is_none();
    g.is_new = newcomer{
        expected_founders(known.peers),
        blank_newcomers(known.peers),
        own.joins,
        own.replaces,
        is_blank,
        known.peers.callers()};
    g.is_new->kind = own.kind;
    g.is_new->reserve_at = known.reserve.noted_at();
    if (g.is_certain) g.is_new->log_of = c.cluster.empty() ? own.own_cluster : c.cluster;
  }
  return g;
}

std::vector<known_member> list_members(const membership& known, const raft::core& core) {
  const raft::configuration& c = known.reserve.newest(core);
  if (format_1::is_in_use(c)) return known.peers.own().listed;
  std::vector<known_member> all;
  all.reserve(c.members.size());
  for (const auto& [id, facts] : c.members) {
    all.push_back(
        {id,
         facts.name,
         usable_address(known.peers, facts),
         !c.learners.contains(id),
         c.kind_of(id)});
  }
  std::stable_sort(
      all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

pending_features find_pending_features(const membership& known, const raft::core& core) {
  const raft::configuration& c = known.reserve.newest(core);
  pending_features found;
  if (c.voters.empty()) return found;
  std::multimap<std::string, std::set<std::string>> offers;  // by the name of the member
  for (const known_member& m : list_members(known, core)) {
    if (planted(bug::absent_member_ignored) && m.id != known.peers.own().self
        && !known.peers.is_connected(m.id))
      continue;
    for (const std::string& feature :
         offers.emplace(m.name, known.peers.offers_of(c, m.id))->second)
      found.try_emplace(feature);
  }
  for (auto& [feature, lacking] : found) {
    for (const auto& [name, offered] : offers)
      if (!offered.contains(feature)) lacking.push_back(name);
  }
  return found;
}

std::string programs_of(const connected_members& peers) {
  std::set<std::string> all{absl::StrCat(peers.own().name, " runs ", version)};
  for (const auto& [id, g] : peers.hellos())
    all.insert(absl::StrCat(g.name, " runs ", escaped(g.program)));
  return absl::StrJoin(all, ", ");
}

bool waits_for_init(const membership& known, const raft::core& core) {
  const membership_setup& own = known.peers.own();
  const bool is_empty = known.reserve.newest(core).voters.empty() && own.own_cluster.empty();
  return is_empty && !own.listed.empty() && own.replaces.empty() && !may_found_now(own)
         && !knows_cluster(known.peers) && !is_refused_by_cluster(known);
}

std::string what_is_missing(const membership& known, const raft::core& core) {
  const membership_setup& own = known.peers.own();
  const raft::configuration& c = known.reserve.newest(core);
  if (c.voters.empty()) {
    if (is_refused_by_cluster(known)) {
      return absl::Substitute(
          "$0 has no data. A cluster exists, and has refused it: $1.",
          own.name,
          known.last_refusal);
    }
    return may_found_now(own) ? why_not_founded(known.peers) : why_not_taken_in(known.peers);
  }
  if (waits_for_list(known, core)) return why_restored_member_waits(own);
  std::vector<std::string> names;
  for (const auto& [id, facts] : c.members) {
    if (id == own.self || known.peers.is_connected(id) || c.spares.contains(id)) continue;
    for (const auto& [other, g] : known.peers.hellos())
      if (g.is_new && g.name == facts.name && !c.members.contains(other)) names.push_back(g.name);
  }
  if (names.empty()) return {};
  return absl::Substitute(
      "$0$1 lost the data directory, and too few of the other members of $2 are running to go on. "
      "Start those, or bring the old data directories back. If they are lost for good, $3",
      absl::StrJoin(names, ", "),
      names.size() == 1 ? " has" : " have",
      names_of_active(c),
      own.is_in_memory ? "save this member's data before it stops: atomix snapshot save --stale"
                       : "see: atomix recover --help");
}

}  // namespace atomix::actors
