// SPDX-License-Identifier: Apache-2.0
// The checks that followers, voters and leaders stick to a leader (thesis 4.2.3, 9.6).
#include "sim/service/invariants/majorities.hpp"
#include "sim/service/invariants/quorum_properties.hpp"
#include "sim/service/wire/wire_words.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <cmath>
#include <utility>
#include <variant>

namespace atomix::sim {
namespace {

/// Whether `m` comes from the leader of `term`. Old messages of its earlier terms may still arrive.
bool is_sign_of_leader(const raft::message& m, term_t term) {
  const auto* append = std::get_if<raft::append_request>(&m);
  const auto* beat = std::get_if<raft::heartbeat>(&m);
  const auto* begins = std::get_if<raft::log_begins>(&m);
  return (append != nullptr && append->term == term) || (beat != nullptr && beat->term == term)
         || (begins != nullptr && begins->term == term);
}

bool answers_ballot(const raft::effects& out, node_id to) {
  const auto is_answer = [to](const raft::outbound& m) {
    return m.to == to && std::holds_alternative<raft::vote_reply>(m.body);
  };
  return std::ranges::any_of(out.urgent, is_answer)
         || std::ranges::any_of(out.after_save, is_answer);
}

bool grants_vote(const raft::effects& out, node_id to) {
  const auto granted = [to](const raft::outbound& m) {
    const auto* reply = std::get_if<raft::vote_reply>(&m.body);
    return reply != nullptr && reply->granted && m.to == to;
  };
  return std::ranges::any_of(out.urgent, granted) || std::ranges::any_of(out.after_save, granted);
}

std::string vote_words(const raft::vote_request& asked, const std::string& candidate) {
  const char* const kind =
      asked.kind == raft::ballot::vote ? "its vote in term " : "its pre-vote for term ";
  return absl::StrCat(kind, asked.term.value(), " to ", candidate);
}

}  // namespace

std::string quorum_properties::names_of(const std::set<node_id>& who) const {
  std::string names;
  for (const node_id id : who) {
    const auto known = nodes_.find(id);
    absl::StrAppend(
        &names, names.empty() ? "" : ", ", known == nodes_.end() ? "?" : known->second.name);
  }
  return names.empty() ? "nobody" : names;
}

/// A node may begin a campaign only after a majority has granted its pre-vote (thesis 9.6).
void quorum_properties::check_campaign(
    node_facts& node, const raft::status& now, const raft::input& in) {
  const auto* got = std::get_if<raft::received>(&in);
  const auto* vote = got == nullptr ? nullptr : std::get_if<raft::vote_reply>(&got->body);
  const bool counts = vote != nullptr && vote->granted && vote->kind == raft::ballot::pre_vote
                      && vote->term == node.term.next();
  if (counts) node.pre_votes.insert(got->from);
  if (now.state.term == node.term) return;
  const std::set<node_id> allowed = std::exchange(node.pre_votes, {});
  const auto* asked = got == nullptr ? nullptr : std::get_if<raft::timeout_now>(&got->body);
  if (asked != nullptr && now.state.term == asked->term.next()) {
    handed_over_.emplace(now.state.term, now.self);
    return;
  }
  const bool could =
      is_majority(node.members, [&](node_id id) { return id == now.self || allowed.contains(id); });
  if (now.role != raft::role_name::candidate || could) return;
  add("pre-vote before elections",
      absl::StrFormat(
          "asks for votes in term %d, with pre-votes only from %s; it needs %d from others",
          now.state.term.value(),
          names_of(allowed),
          others_needed(node)),
      node);
}

/// A follower may give up its leader only after a long silence, or when their connection breaks.
void quorum_properties::check_forgotten(
    const node_facts& node, const raft::status& now, const raft::input& in) {
  if (node.follows.is_none() || !now.leader.is_none() || now.state.term != node.term) return;
  const auto* passed = std::get_if<raft::tick>(&in);
  const bool long_ago = node.quiet + (passed == nullptr ? 0 : passed->count) >= election_ticks_;
  if (long_ago && !has_just_heard(now.self, node.heard_at)) return;
  const auto* lost = std::get_if<raft::peer_lost>(&in);
  if (lost != nullptr && lost->peer == node.follows) return;
  add("leader stickiness",
      absl::StrFormat(
          "has just heard from %s, the leader of term %d, but abandons that leader",
          nodes_[node.follows].name,
          node.term.value()),
      node);
}

/// Whether the node must have counted less than an election timeout since `then`. It counts a clock
/// leap as at most two heartbeats, and one more for a leap before `then`. Its clock may run twice
/// as fast.
bool quorum_properties::has_just_heard(node_id self, const waking& then) const {
  if (waking_ == nullptr) return false;
  const waking now = waking_(self);
  const std::uint64_t since =
      (now.awake - then.awake) / (raft::options{}.tick_ms * millisecond) + 1;
  const std::uint64_t leapt = (2 * (now.leaps - then.leaps) + 1) * heartbeat_ticks_;
  return 2 * since + leapt < election_ticks_;
}

/// A leader that was paused must still lead when it wakes, unless another node says otherwise.
void quorum_properties::check_stepped_down(
    const node_facts& node, const raft::status& now, const raft::input& in) {
  const bool by_itself = node.leads && now.role != raft::role_name::leader
                         && now.state.term == node.term && std::holds_alternative<raft::tick>(in);
  if (!by_itself || waking_ == nullptr) return;
  const auto is_heard = [&](node_id id) {
    const auto since = node.heard.find(id);
    return id == now.self || (since != node.heard.end() && has_just_heard(now.self, since->second));
  };
  if (!is_majority(node.members, is_heard)) return;
  const auto heard =
      std::ranges::count_if(node.heard, [&](const auto& each) { return is_heard(each.first); });
  add("leader stickiness",
      absl::StrCat(
          "has just heard from ", heard, " others, but steps down in term ", node.term.value()),
      node);
}

void quorum_properties::follow_leader(
    node_facts& node, const raft::status& now, const raft::input& in, const raft::effects& out) {
  const bool is_new = node.follows != now.leader;
  if (waking_ != nullptr && is_new) node.heard_at = waking_(now.self);
  node.follows = node.leads ? node_id{} : now.leader;
  if (const auto* passed = std::get_if<raft::tick>(&in)) node.quiet += passed->count;
  const auto* got = std::get_if<raft::received>(&in);
  if (got == nullptr || got->from != node.follows) return;
  // The leader's own vote request may arrive late, and is then granted again.
  const auto* asked = std::get_if<raft::vote_request>(&got->body);
  const bool is_voted_for =
      asked != nullptr && asked->kind == raft::ballot::vote && grants_vote(out, got->from);
  if (!is_new && !is_voted_for && !is_sign_of_leader(got->body, now.state.term)) return;
  node.quiet = 0;
  if (waking_ != nullptr) node.heard_at = waking_(now.self);
}

/// Whether the node must ignore a vote request for a new term, because it leads or hears its
/// leader.
bool quorum_properties::sticks_to_leader(
    const node_facts& node, node_id asking, const raft::vote_request& asked) const {
  const bool is_wanted = asked.handed_over && handed_over_.contains({asked.term, asking});
  if (asked.term <= node.term || is_wanted) return false;
  if (node.leads) return true;
  return !node.follows.is_none() && node.follows != asking && node.quiet < election_ticks_;
}

/// Votes and pre-votes may go only to a log that is at least as recent (thesis 3.6.1), and to no
/// candidate while there is a leader. Only then may a request stay unanswered, because a silent
/// majority makes an election take as long as a lost one.
void quorum_properties::check_ballot(
    const raft::status& now, const raft::received& in, const raft::effects& out) {
  const auto* asked = std::get_if<raft::vote_request>(&in.body);
  if (asked == nullptr) return;
  const node_facts& node = nodes_[now.self];
  const bool sticks = sticks_to_leader(node, in.from, *asked);
  if (!sticks && !answers_ballot(out, in.from)) {
    add("vote requests get replies",
        absl::StrCat(
            "has no leader, but does not answer the vote request of ", nodes_[in.from].name),
        node);
  }
  if (!grants_vote(out, in.from)) return;
  if (sticks) {
    add("leader stickiness",
        absl::Substitute(
            "$0 term $1, but gives $2",
            node.leads ? "leads" : "follows " + nodes_[node.follows].name + ", the leader of",
            node.term.value(),
            vote_words(*asked, nodes_[in.from].name)),
        node);
  }
  if (asked->last >= now.last) return;
  add("votes for up-to-date logs",
      absl::StrFormat(
          "gives %s, whose log ends at %s; its own is more recent and ends at %s",
          vote_words(*asked, nodes_[in.from].name),
          place_words(asked->last),
          place_words(now.last)),
      node);
}

/// Every term must have a candidate (thesis 3.4); pre-votes raise no term (9.6). The term in which
/// a node starts is exempt, because its campaign may not have been observed.
void quorum_properties::check_term(const node_facts& node, const raft::status& now) {
  const term_t term = now.state.term;
  const bool asks = now.role == raft::role_name::candidate || now.role == raft::role_name::leader;
  if (asks || node.fresh) campaigns_.insert(term);
  if (term <= node.term || campaigns_.contains(term)) return;
  add("terms begin with an election",
      absl::StrFormat(
          "goes from term %d to %d, in which no node has asked for votes",
          node.term.value(),
          term.value()),
      node);
}

/// A node that has voted gives the candidate a timeout's time to win (thesis 3.4).
void quorum_properties::check_timeout(
    node_facts& node, const raft::status& now, const raft::input& in, const raft::effects& out) {
  const auto* passed = std::get_if<raft::tick>(&in);
  if (passed != nullptr && node.voted) *node.voted += passed->count;
  const bool follows = now.role == raft::role_name::follower;
  if (passed != nullptr && !follows && node.voted && *node.voted < election_ticks_) {
    add("votes reset the election timeout",
        absl::StrFormat(
            "has voted in term %d, and asks for votes itself %d ticks later",
            node.term.value(),
            *node.voted),
        node);
  }
  // A node that has lost its leader need not wait.
  if (!follows || std::holds_alternative<raft::peer_lost>(in)) node.voted.reset();
  const auto* got = std::get_if<raft::received>(&in);
  const auto* asked = got == nullptr ? nullptr : std::get_if<raft::vote_request>(&got->body);
  if (asked != nullptr && asked->kind == raft::ballot::vote && follows
      && grants_vote(out, got->from))
    node.voted = 0;
}

/// Two candidates with the same pace would split the votes again and again. So each must draw its
/// wait anew (thesis 3.4), from a quarter to a half of the timeout.
void quorum_properties::check_pace(
    node_facts& node, const raft::status& now, const raft::input& in, const raft::effects& out) {
  const auto* passed = std::get_if<raft::tick>(&in);
  if (now.role != raft::role_name::pre_candidate) return void(node.asks = {});
  if (passed == nullptr) return;
  node.asks.ticks += passed->count;
  const bool asks = std::ranges::any_of(
      out.urgent, [](const auto& m) { return std::holds_alternative<raft::vote_request>(m.body); });
  if (!asks) return;
  const std::uint64_t wait = std::exchange(node.asks.ticks, 0);
  const bool same = wait == std::exchange(node.asks.last, wait);
  node.asks.repeated = same ? node.asks.repeated + 1 : 0;
  const unsigned choices = election_ticks_ / 4 + 1;
  constexpr double impossible = 1e12;
  if (election_ticks_ == 0 || std::pow(choices, node.asks.repeated) < impossible) return;
  add("random election timeouts",
      absl::StrFormat(
          "has asked for votes every %d ticks, %d times in a row", wait, node.asks.repeated + 1),
      node);
}

}  // namespace atomix::sim
