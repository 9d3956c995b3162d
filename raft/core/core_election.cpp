// SPDX-License-Identifier: Apache-2.0
// Thesis 3.4 (elections), 6.2 and 9.6 (check-quorum, stickiness, pre-vote).
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <algorithm>
#include <utility>

namespace atomix::raft {

node_id core::state::known_leader() const {
  const auto* f = std::get_if<follower>(&role);
  return f != nullptr ? f->leader : node_id{};
}

bool core::state::sticks_to_leader(node_id asking) const {
  if (leading() != nullptr) return true;  // only check-quorum deposes a leader, not a vote request
  const node_id known = known_leader();
  // A leader that asks for votes has obviously stopped leading: it restarted.
  return !known.is_none() && known != asking && election_elapsed < options.election_ticks;
}

void core::state::receive(node_id from, const vote_request& m) {
  // A node that does not know the members yet may have lost its disk, and with it its earlier
  // votes.
  if (active().voters.empty()) return sometimes(probe::vote_asked_of_newcomer);
  const bool newer = m.term > hard.term;
  if (newer && !m.handed_over && sticks_to_leader(from))
    return sometimes(probe::vote_refused_for_leader);
  if (newer && m.kind == ballot::vote) follow_nobody(m.term);
  const bool rival = m.kind == ballot::vote && m.term == hard.term && from != options.self;
  if (rival && std::holds_alternative<candidate>(role)) {
    // If the other candidate wins we hear of it at once, and a pre-vote then does no harm. If the
    // votes are split and the other nodes are down, no one wins, and waiting would cost a full
    // timeout.
    sometimes(probe::votes_split);
    retry_soon(backoff.factor);
  }
  // A pre-vote for a term that is not ours yet promises nothing, so it may go to several nodes.
  const bool free = hard.vote.is_none() && known_leader().is_none() && leading() == nullptr;
  const bool may = hard.vote == from || free || (newer && m.kind == ballot::pre_vote);
  // Each node that is asked answers, member or not: the asking node may know of a configuration
  // that has not reached us (thesis 4.2.2). Ballots of nodes without a vote are not counted.
  bool up_to_date = m.last >= log.last();  // thesis 3.6.1
  if (planted(bug::length_only_votes)) up_to_date = m.last.index >= log.last().index;
  const bool granted = may && up_to_date;
  if (!may) sometimes(probe::vote_given_already);
  if (may && !up_to_date) sometimes(probe::vote_refused_for_older_log);
  const vote_reply reply{granted ? m.term : hard.term, m.kind, granted};
  if (m.kind == ballot::pre_vote) {
    send(from, reply);
    // The sender may have ignored our request a moment before it lost the leader itself.
    const auto* own = std::get_if<pre_candidate>(&role);
    if (own != nullptr && !up_to_date && !own->ballots.contains(from))
      send(from, vote_request{hard.term.next(), log.last(), ballot::pre_vote});
    return;
  }
  if (granted) {
    if (hard.vote == from) sometimes(probe::vote_repeated);
    hard.vote = from;
    reset_election_timer();
  }
  if (planted(bug::vote_before_save)) return send(from, reply);
  promise(from, reply);
}

void core::state::receive(node_id from, const vote_reply& m) {
  if (auto* p = std::get_if<pre_candidate>(&role); p && m.kind == ballot::pre_vote) {
    if (!m.granted || m.term == hard.term.next()) count_ballot(p->ballots, from, m.granted);
  } else if (auto* c = std::get_if<candidate>(&role); c && m.kind == ballot::vote) {
    count_ballot(c->ballots, from, m.granted);
  } else {
    sometimes(probe::vote_too_late);
  }
}

/// A late vote, for an election that timed out without a leader, shows that slow disks or links
/// need more time. Without a longer timeout, each election would end the one before it.
void core::state::note_vote(const vote_reply& m) {
  if (!m.granted || m.kind != ballot::vote || planted(bug::no_election_backoff)) return;
  const bool is_candidate = std::holds_alternative<candidate>(role);
  const bool in_time = is_candidate && m.term == hard.term;
  const bool has_leader = !known_leader().is_none() || log.last().term >= m.term;
  if (in_time || has_leader || m.term > hard.term || m.term <= backoff.doubled_for) return;
  sometimes(probe::election_timeout_doubled);
  backoff = {std::min(2 * backoff.factor, election_backoff::factor_max), m.term, 0};
  if (is_candidate) reset_election_timer();
}

void core::state::count_stable_ticks(std::uint64_t ticks) {
  if (backoff.factor == 1) return;
  const bool has_leader = leading() != nullptr || !known_leader().is_none();
  backoff.stable_ticks = has_leader ? backoff.stable_ticks + ticks : 0;
  if (backoff.stable_ticks / election_backoff::stable_timeouts >= options.election_ticks)
    backoff.factor = 1;
}

void core::state::count_ballot(std::map<node_id, bool>& ballots, node_id from, bool granted) {
  if (planted(bug::votes_counted_twice) && ballots.contains(from)) {
    for (const node_id other : active().voters)
      if (ballots.emplace(other, granted).second) break;
  }
  ballots.insert_or_assign(from, granted);
  const poll result = tally(active(), ballots);
  if (result == poll::won) {
    if (std::holds_alternative<pre_candidate>(role)) {
      campaign();
    } else {
      become_leader();
    }
  } else if (result == poll::lost) {
    const bool pre_vote = std::holds_alternative<pre_candidate>(role);
    sometimes(pre_vote ? probe::pre_vote_lost : probe::election_lost);
    become_follower(hard.term, node_id{});
    retry_soon(pre_vote ? 1 : backoff.factor);
  }
}

void core::state::start_pre_vote() {
  if (std::holds_alternative<candidate>(role)) sometimes(probe::election_undecided);
  if (!known_leader().is_none()) sometimes(probe::leader_timed_out);
  role = pre_candidate{{{options.self, true}}};
  retry_soon();
  if (tally(active(), std::get<pre_candidate>(role).ballots) == poll::won) {
    sometimes(probe::lone_voter);
    campaign();
    return;
  }
  const vote_request request{hard.term.next(), log.last(), ballot::pre_vote};
  std::set<node_id> asked = active().voters;
  asked.insert(active().outgoing.begin(), active().outgoing.end());
  for (const node_id node : asked) {
    if (node != options.self) send(node, request);
  }
}

/// Our own vote travels like all others: it comes back once it is durable, and counts then. The
/// requests wait as well. They name our last entry, which must not be lost once a node has voted
/// for it; and a vote that this incarnation asked for must not serve the next one with a shorter
/// log.
void core::state::campaign(bool handed_over) {
  become_follower(hard.term.next(), node_id{});
  hard.vote = options.self;
  role = candidate{};
  promise(options.self, vote_reply{hard.term, ballot::vote, true});
  const vote_request request{hard.term, log.last(), ballot::vote, handed_over};
  std::set<node_id> asked = active().voters;
  asked.insert(active().outgoing.begin(), active().outgoing.end());
  for (const node_id node : asked) {
    if (node != options.self) promise(node, request);
  }
}

void core::state::become_follower(term_t term, node_id leader) {
  ATOMIX_CHECK(term >= hard.term, "terms never go back");
  if (const auto* l = leading()) {
    shown = {hard.term, leader_now()};
    if (term > hard.term) sometimes(probe::leader_deposed);
    if (commit < log.last().index) sometimes(probe::leader_ends_with_open_entries);
    if (!l->reads.waiting.empty() || !l->reads.asking.empty())
      sometimes(probe::leader_ends_with_open_reads);
  } else if (!leader.is_none() && !std::holds_alternative<follower>(role)) {
    sometimes(probe::candidate_meets_leader);
  }
  if (term > hard.term) hard = {term, node_id{}};
  role = follower{leader};
  reset_election_timer();
}

/// Only a granted vote resets the election timer, not a mere request (thesis 3.4). The candidate
/// may have asked for votes without a chance to get them.
void core::state::follow_nobody(term_t term) {
  const bool led = leading() != nullptr;
  const auto [elapsed, timeout] = std::pair{election_elapsed, election_timeout};
  become_follower(term, node_id{});
  if (led) return;
  election_elapsed = elapsed;
  election_timeout = timeout;
}

void core::state::become_leader() {
  sometimes(probe::election_won);
  raft::leader l;
  if (commit < log.last().index) sometimes(probe::leader_begins_with_open_entries);
  l.first_of_term = log.last().index.next();
  l.clock_base = last_known_time();
  l.clock_start = now_ms;
  role = std::move(l);
  add_members(log.last().index.next());
  append_own(entry_kind::term_start, {});
  replicate_to_all();
}

/// The followers of a leader hear it at about the same time, so fixed turns keep them apart, and
/// sooner than random timeouts do. Without a leader the timeout is random (thesis 3.4).
void core::state::reset_election_timer() {
  election_elapsed = 0;
  const bool follows = !known_leader().is_none();
  const std::uint64_t base = options.election_ticks;
  election_timeout =
      follows ? base + ticks_until_turn() : (base + random.below(base)) * backoff.factor;
}

/// Followers ask for votes in the order of their ids, so that they rarely collide.
std::uint64_t core::state::ticks_until_turn() const {
  const std::uint64_t pause = std::max(options.election_ticks / 20, 1U);
  std::uint64_t ticks = 0;
  for (const node_id voter : active().voters)
    if (voter < options.self && voter != known_leader()) ticks += pause;
  return ticks;
}

/// Shortens the timeout after a lost ballot or during a pre-vote, when there is no leader to wait
/// for.
void core::state::retry_soon(unsigned factor) {
  election_elapsed = 0;
  const std::uint64_t low = std::max(options.election_ticks / 4, 1U);
  const std::uint64_t high = std::max(options.election_ticks / 2, 2U);
  election_timeout = random.between(low, high) * factor;
}

/// The connection to the leader broke, so leader stickiness no longer applies.
void core::state::leader_lost() {
  sometimes(probe::leader_connection_lost);
  election_timeout = ticks_until_turn();
  role = follower{};
  election_elapsed = 0;
  if (election_timeout == 0 && votes()) start_pre_vote();
}

bool core::state::hears_quorum() const {
  const auto& l = *leading();
  return has_quorum(active(), [&](node_id id) {
    const auto peer = l.peers.find(id);
    return id == options.self
           || (peer != l.peers.end() && l.ticks - peer->second.heard_tick < options.election_ticks);
  });
}

void core::state::check_quorum() {
  if (planted(bug::no_check_quorum) || hears_quorum()) return;
  sometimes(probe::leader_without_quorum);
  become_follower(hard.term, node_id{});
}

}  // namespace atomix::raft
