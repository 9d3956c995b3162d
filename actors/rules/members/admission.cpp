// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/members/admission.hpp"

#include "actors/rules/format_1.hpp"
#include "actors/rules/member_lists.hpp"
#include "actors/rules/members/goal.hpp"
#include "actors/rules/members/kinds.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

/// A newcomer is dialled back within this time, if it can be.
constexpr std::uint64_t time_to_reach_ms = 2'000;
/// What a dead member has sent does not arrive later than this.
constexpr std::uint64_t time_to_fall_silent_ms = 5'000;

/// Returns the name of the member that the newcomer asks to replace. After the replacement that is
/// its own name.
const std::string& place_wanted_by(const peer_hello& g, const raft::configuration& c) {
  const std::string& replaces = g.is_new->replaces;
  const bool is_done = members_called(c, replaces).empty() && !members_called(c, g.name).empty();
  return replaces.empty() || is_done ? g.name : replaces;
}

/// The members of that name, and the learners that are to replace them.
std::set<node_id> holders_of(const raft::configuration& c, const std::string& place) {
  std::set<node_id> holders = members_called(c, place);
  for (const auto& [learner, voter] : c.successors)
    if (holders.contains(voter)) holders.insert(learner);
  return holders;
}

/// Returns the voter among `holders`, or the one that they were to replace; none if there is none.
node_id voter_of(const raft::configuration& c, const std::set<node_id>& holders) {
  for (const node_id id : holders) {
    if (c.voters.contains(id)) return id;
    if (const auto found = c.successors.find(id); found != c.successors.end()) return found->second;
  }
  return {};
}

absl::Status check_features(const peer_hello& g, const raft::configuration& c) {
  for (const std::string& feature : c.features) {
    if (g.features.contains(feature)) continue;
    return absl::FailedPreconditionError(
        absl::StrCat(
            g.name, " runs a program without '", feature, "', which the cluster uses: upgrade it"));
  }
  return absl::OkStatus();
}

absl::Status check_place(
    const peer_hello& g, const raft::configuration& c, const std::string& place) {
  const std::set<node_id> holders = holders_of(c, place);
  if (place != g.name && holders.empty()) {
    return absl::NotFoundError(
        absl::StrCat("there is no member '", place, "' to replace; there are ", names_of(c)));
  }
  const std::set<node_id> namesakes = members_called(c, g.name);
  if (!std::includes(holders.begin(), holders.end(), namesakes.begin(), namesakes.end())) {
    return absl::FailedPreconditionError(
        absl::StrCat("there is a member '", g.name, "' already: choose another name"));
  }
  // A member that has lost its log cannot know of its removal, and must not undo it.
  const bool has_lost_log =
      g.is_new->is_blank && !g.is_new->log_of.empty() && g.is_new->reserve_at.is_none();
  if (!holders.empty() || (g.is_new->joins && !has_lost_log)) return absl::OkStatus();
  // A newcomer with a log was admitted, and removed again before it learned of that.
  if (!g.is_new->is_blank || has_lost_log)
    return absl::AbortedError(absl::StrCat(g.name, " was removed from the cluster"));
  return absl::FailedPreconditionError(
      absl::Substitute(
          "$0 is no member of this cluster of $1: start it with --join to add it",
          g.name,
          names_of(c)));
}

/// A server with a running member's name would take that member's place at its next restart.
absl::Status check_name(
    const connected_members& peers, const raft::core& core, const peer_hello& g) {
  if (g.is_new->replaces == g.name) return absl::OkStatus();
  const raft::configuration& c = core.members();
  for (const node_id id : members_called(c, g.name)) {
    const std::string& address = c.members.at(id).address;
    if (address == g.address || !peers.is_running(core, id)) continue;
    return absl::AlreadyExistsError(
        absl::Substitute(
            "the member $0 is running at $1, so the server at $2 cannot have that name: give it "
            "another --id, or stop the member first",
            g.name,
            address,
            g.address));
  }
  return absl::OkStatus();
}

member_kind kind_of_newcomer(
    const connected_members& peers,
    const peer_hello& g,
    const raft::configuration& c,
    const std::set<node_id>& replaced) {
  if (!replaced.empty()) return c.kind_of(*replaced.begin());
  const bool is_balanced = goal_in_force(peers, c).is_on() && c.features.contains(feature_kinds);
  return is_balanced ? member_kind::reserve : g.is_new->kind;
}

}  // namespace

absl::Status check_newcomer(membership& known, const raft::core& core, const peer_hello& g) {
  if (!g.is_new || !core.may_reconfigure() || format_1::is_in_use(core.members())
      || core.members().members.contains(g.id))
    return absl::OkStatus();
  if (is_removed_reserve(known, core, g))
    return absl::AbortedError(g.name + " was removed from the cluster");
  const log_time now = core.view().now;
  const log_time since = known.newcomers.asks(g.id, now);
  if (now >= later(
          since, std::max(time_to_fall_silent_ms, 2 * known.peers.own().election_timeout_ms))) {
    if (absl::Status is_free = check_name(known.peers, core, g); !is_free.ok()) return is_free;
  }
  raft::configuration next = core.members();
  if (absl::Status taken = admit_newcomer(known.peers, g, next); !taken.ok()) return taken;
  const std::string without_connection = who_cannot_reach(known.peers, core, g);
  if (!without_connection.empty() && now >= later(since, time_to_reach_ms)) {
    return absl::UnavailableError(
        absl::Substitute(
            "$0 is not taken in, because $1 cannot reach it at $2: correct its --address, or let "
            "connections to that address through",
            g.name,
            without_connection,
            g.address));
  }
  if (core.can_carry(next)) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrCat(
          "too few members of ", names_of(core.members()), " are running to take in ", g.name));
}

absl::Status admit_newcomer(
    const connected_members& peers, const peer_hello& g, raft::configuration& c) {
  const std::string& place = place_wanted_by(g, c);
  if (auto s = check_features(g, c); !s.ok()) return s;
  if (auto s = check_place(g, c, place); !s.ok()) return s;
  const std::set<node_id> holders = holders_of(c, place);
  const auto is_there = [&](node_id id) {
    return id == peers.own().self || peers.is_connected(id);
  };
  if (std::any_of(holders.begin(), holders.end(), is_there)) {
    return absl::UnavailableError(
        absl::StrCat(
            place, " is still connected with another data directory: ", g.name, " has to wait"));
  }
  // A voter without the log would reduce fault tolerance, so the newcomer is a learner first. The
  // feature may still be off in an old data directory. Every member that can connect has it, so the
  // offers of absent members do not matter.
  const node_id voter = voter_of(c, holders);
  if (!voter.is_none()) c.features.insert(feature_successors);
  const member_kind kind =
      voter.is_none() ? kind_of_newcomer(peers, g, c, holders) : member_kind::active;
  if (kind != member_kind::active) {
    if (auto s = use_kinds(peers, c); !s.ok()) return s;
    c.spares[g.id] = kind;
  }
  for (const node_id id : holders)
    if (id != voter) erase_member(c, id);
  c.learners.insert(g.id);
  const bool is_added = place != g.name && planted(bug::replaced_member_stays);
  if (!voter.is_none() && !is_added) c.successors[g.id] = voter;
  c.members[g.id] = {g.uuid, g.name, g.address};
  return absl::OkStatus();
}

// A newcomer that the leader cannot dial would never get an entry. One that replaces a voter must
// serve the next leader too.
std::string who_cannot_reach(
    const connected_members& peers, const raft::core& core, const peer_hello& g) {
  const membership_setup& own = peers.own();
  if (planted(bug::unreachable_newcomer_admitted)) return {};
  const std::set<node_id>& callers = g.is_new->reached_by;
  if (!callers.contains(own.self)) return own.name;
  const raft::configuration& c = core.members();
  const node_id replaced = voter_of(c, holders_of(c, place_wanted_by(g, c)));
  if (replaced.is_none()) return {};
  for (const node_id id : c.voters) {
    if (id != replaced && !callers.contains(id) && peers.is_running(core, id))
      return c.members.at(id).name;
  }
  return {};
}

// A deposed leader may not know that the reserve has joined.
bool is_removed_reserve(const membership& known, const raft::core& core, const peer_hello& g) {
  if (known.newcomers.was_removed(g.id)) return true;
  const index_t noted = g.is_new->reserve_at;
  return !noted.is_none() && noted < core.view().commit
         && members_called(core.members(), g.name).empty();
}

void drop_needless_successors(
    const connected_members& peers, const raft::core& core, raft::configuration& c) {
  for (const auto& [learner, voter] : core.members().successors) {
    const bool is_namesake = c.members[learner].name == c.members[voter].name;
    if (is_namesake && peers.is_running(core, voter)) erase_member(c, learner);
  }
}

}  // namespace atomix::actors
