// SPDX-License-Identifier: Apache-2.0
// Thesis 4.2 and 4.3: new members learn before they vote, and voters change by joint consensus.
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::raft {
namespace {

/// Keeps facts for exactly the members of `next`: from `next` itself, or else from `before`.
void complete_facts(configuration& next, const configuration& before) {
  std::map<node_id, member_facts> facts;
  for (const node_id id : members_of(next)) {
    const auto& from = next.members.contains(id) ? next.members : before.members;
    const auto known = from.find(id);
    if (known != from.end()) facts.insert(*known);
  }
  next.members = std::move(facts);
}

}  // namespace

void core::state::on(const raft::found& in) {
  if (!log.last().index.is_none() || !active().voters.empty()) return;
  sometimes(probe::cluster_founded);
  const term_t first{1};
  if (hard.term < first) hard = {first, node_id{}};
  append({{first, index_t{1}}, entry_kind::configuration, log_time{}, in.configuration});
}

void core::state::on(const renumbered& in) {
  ATOMIX_CHECK(has_forgotten, "only a node that has forgotten its promises gets a new number");
  options.self = in.self;
  has_forgotten = false;
  become_follower(hard.term, node_id{});
}

void core::state::on(const raft::reconfigure& in) {
  ATOMIX_CHECK(
      in.target.outgoing.empty() || planted(bug::changes_overlap),
      "whom a change removes follows from the change");
  if (!may_reconfigure() || in.target == active()) return;
  if (!can_carry(in.target, options.election_ticks)) return sometimes(probe::change_needs_others);
  append_configuration(first_step_to(in.target));
}

/// Returns the next configuration on the way to `target`: a joint one if the voters change.
configuration core::state::first_step_to(configuration target) const {
  const bool is_joint = !planted(bug::change_before_own_commit);
  if (target.voters != active().voters && is_joint) target.outgoing = active().voters;
  complete_facts(target, active());
  return target;
}

void core::state::append_configuration(const configuration& next) {
  sometimes(next.outgoing.empty() ? probe::configuration_appended : probe::joint_appended);
  append_own(entry_kind::configuration, shared_bytes{encode(next)});
  replicate_to_all();
  advance_commit();  // fewer nodes may be a majority now
}

void core::state::use_configuration(index_t at, configuration c) {
  configurations.emplace_back(at, std::move(c));
  if (leading() != nullptr) keep_members();
}

/// Stops sending to nodes that the configuration in force does not name. Newcomers wait until the
/// entry that names them is committed, so that they never learn of a membership that is rolled
/// back.
void core::state::keep_members() {
  auto& l = *leading();
  const std::set<node_id> members = members_of(active());
  std::erase_if(l.peers, [&](const auto& peer) { return !members.contains(peer.first); });
  for (auto& [id, p] : l.peers) {
    p.learns = !is_voter(active(), id);
    p.is_reserve = p.learns && active().kind_of(id) == member_kind::reserve;
  }
}

/// Starts tracking new members, and sends them the entry `next` first.
void core::state::add_members(index_t next) {
  auto& l = *leading();
  for (const node_id id : members_of(active())) {
    if (id == options.self) continue;
    const auto [peer, fresh] = l.peers.try_emplace(id, next);
    // Treat it as last heard when this node began to lead, or an election timeout ago. A member
    // that was never heard must not keep a leader in office that has lost its quorum.
    if (fresh)
      peer->second.heard_tick = l.ticks - std::min<std::uint64_t>(l.ticks, options.election_ticks);
  }
  keep_members();
}

/// An uncommitted configuration does not make this node a member, except for the one that founds
/// the cluster.
bool core::state::is_member() const {
  const auto names_it = [this](const auto& each) {
    return members_of(each.second).contains(options.self);
  };
  const auto& last = configurations.back();
  if (!names_it(last)) return false;
  const bool is_certain = last.first <= std::max(commit, index_t{1});
  return is_certain || names_it(*std::prev(configurations.end(), 2));
}

bool core::state::is_settled() const {
  return configurations.back().first <= commit && active().outgoing.empty();
}

/// A leader must have committed an entry of its own term before it changes the configuration (the
/// bug in single-server changes, found in 2015).
bool core::state::may_reconfigure() const {
  const auto* l = leading();
  if (l == nullptr || l->transfer) return false;
  const bool knows_commit = commit >= l->first_of_term || planted(bug::change_before_own_commit);
  return knows_commit && (is_settled() || planted(bug::changes_overlap));
}

/// Counts the members that were heard in the last `ticks` and know the configuration. Others could
/// not even vote if this leader failed in the middle of the change.
bool core::state::can_carry(const configuration& target, std::uint64_t ticks) const {
  const auto* l = leading();
  return l != nullptr && has_quorum(first_step_to(target), [&](node_id id) {
           if (id == options.self) return true;
           const auto peer = l->peers.find(id);
           if (peer == l->peers.end()) return false;
           const progress& p = peer->second;
           const bool knows_members =
               p.match() >= configurations.back().first || planted(bug::changes_overlap);
           return knows_members && l->ticks - p.heard_tick < ticks;
         });
}

/// A leader continues a change of members that another leader has begun.
void core::state::continue_change() {
  auto* l = leading();
  if (l == nullptr) return;
  for (const node_id id : active().learners) {
    const auto peer = l->peers.find(id);
    if (peer != l->peers.end()) replicate(id, peer->second);
  }
  if (l->transfer || commit < l->first_of_term || configurations.back().first > commit) return;
  if (active().outgoing.empty()) return promote_learners();
  complete_change();
}

/// The second half of joint consensus. A leader that is being removed hands over first.
void core::state::complete_change() {
  auto& l = *leading();
  if (!active().voters.contains(options.self) && !planted(bug::removed_leader_counts_itself)) {
    if (l.ticks < l.may_hand_over) return;
    sometimes(probe::leader_is_removed);
    return on(raft::transfer{});
  }
  configuration next = active();
  next.outgoing.clear();
  complete_facts(next, next);
  append_configuration(next);
}

/// Promotes the learners that lag by at most one heartbeat period.
void core::state::promote_learners() {
  // Return early: this runs at each commit, and the copy below is expensive.
  if (active().learners.size() == active().spares.size()) return;
  const auto& l = *leading();
  configuration next = active();
  for (const node_id id : active().learners) {
    const auto peer = l.peers.find(id);
    const bool ready =
        peer != l.peers.end() && !l.caught_up.is_none() && peer->second.match() >= l.caught_up;
    if (!ready || next.spares.contains(id)) continue;
    next.learners.erase(id);
    next.voters.insert(id);
    if (const auto replaced = next.successors.extract(id)) {
      sometimes(probe::learner_replaces_voter);
      next.voters.erase(replaced.mapped());
    }
  }
  if (next.learners.size() == active().learners.size()) return;
  sometimes(probe::learner_becomes_voter);
  on(raft::reconfigure{std::move(next)});
}

}  // namespace atomix::raft
