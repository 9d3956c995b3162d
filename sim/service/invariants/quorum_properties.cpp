// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/quorum_properties.hpp"

#include "sim/service/invariants/majorities.hpp"
#include "sim/service/wire/wire_words.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <variant>

namespace atomix::sim {
namespace {

bool is_sign_of_follower(const raft::message& m, term_t term) {
  const auto* ack = std::get_if<raft::append_reply>(&m);
  const auto* alive = std::get_if<raft::heartbeat_reply>(&m);
  return (ack != nullptr && ack->term == term) || (alive != nullptr && alive->term == term);
}

}  // namespace

bool is_founding(const raft::core& after, const raft::input& in, const raft::effects& out) {
  const index_t behind = out.save.begins_behind;
  return std::holds_alternative<raft::found>(in)
         || (!behind.is_none() && behind == after.members().founded_at);
}

void quorum_properties::restarted(node_id id) {
  node_facts& node = nodes_[id];
  node.fresh = true;
  node.leads = false;
  node.follows = {};
  node.ballots.clear();
  node.pre_votes.clear();
  node.voted.reset();
  node.reads.clear();
}

void quorum_properties::stepped(
    const raft::core& after,
    const raft::status& now,
    const raft::input& in,
    const raft::effects& out,
    index_t committed) {
  node_facts& node = nodes_[now.self];
  const auto* got = std::get_if<raft::received>(&in);
  // The only voter campaigns in its very first step, which does not change its members.
  if (std::holds_alternative<raft::tick>(in) && now.role == raft::role_name::candidate)
    follow_members(node, after);
  // The ballot is checked against what the node knew before this step.
  if (got != nullptr && !after.members().voters.empty()) check_ballot(now, *got, out);
  check_lost(node, now, in);
  check_forgotten(node, now, in);
  check_stepped_down(node, now, in);
  check_campaign(node, now, in);
  if (is_founding(after, in, out)) campaigns_.insert(now.state.term);
  check_term(node, now);
  check_timeout(node, now, in, out);
  check_pace(node, now, in, out);
  if (now.state.term != node.term) node.ballots.clear();
  const bool led = node.leads && node.term == now.state.term;
  node.leads = now.role == raft::role_name::leader;
  node.term = now.state.term;
  follow_members(node, after);
  follow_log(node, after, out);
  follow_leader(node, now, in, out);
  if (got != nullptr) {
    hear(now.self, node, *got);
    check_hint(node, *got, out);
  }
  if (!node.leads) return node.reads.clear();
  if (!led) {
    node.silence.clear();
    node.heard.clear();
    node.confirmed.clear();
    node.refused.clear();
    node.held.clear();
    node.joint_at = {};
    node.round = 0;
    check_elected(node);
  }
  if (got != nullptr) check_way_back(node, *got);
  follow_way_back(node, out);
  check_reads(now.self, in, out, committed);
  check_prompt(node, now, in);
  check_joint_commit(node, now);
  if (const auto* passed = std::get_if<raft::tick>(&in)) check_majority(now.self, passed->count);
}

void quorum_properties::follow_members(node_facts& node, const raft::core& after) {
  const raft::entry_id by = after.configured_by();
  if (by == node.configured_by && !node.members.voters.empty()) return;
  node.configured_by = by;
  node.members = after.members();
}

void quorum_properties::follow_log(
    node_facts& node, const raft::core& after, const raft::effects& out) {
  const index_t first = std::max(after.members().founded_at, index_t{1});
  if (std::exchange(node.fresh, false)) {
    node.log.clear(first);
    for (index_t i = first; i <= after.view().last.index; i = i.next())
      node.log.set_last({after.term_at(i), i});
    return;
  }
  // Of the entries that a snapshot covers, only the term of the last one is known.
  if (!out.save.begins_behind.is_none()) {
    node.log.clear(first);
    node.log.set_last({after.term_at(out.save.begins_behind), out.save.begins_behind});
  }
  for (const raft::entry& e : out.save.entries)
    node.log.set_last(e.id);
}

void quorum_properties::hear(node_id self, node_facts& node, const raft::received& in) {
  node.silence[in.from] = 0;
  if (waking_ != nullptr && is_sign_of_follower(in.body, node.term))
    node.heard[in.from] = waking_(self);
  const auto* alive = std::get_if<raft::heartbeat_reply>(&in.body);
  if (alive != nullptr && alive->term == node.term) {
    std::uint64_t& round = node.confirmed[in.from];
    round = std::max(round, alive->round);
  }
  const auto* vote = std::get_if<raft::vote_reply>(&in.body);
  if (vote == nullptr || !vote->granted || vote->kind != raft::ballot::vote) return;
  if (vote->term == node.term) node.ballots.insert(in.from);
}

/// Checks that a peer is reported lost only if its link is down. The node then gives up a leader,
/// or stops sending to a follower.
void quorum_properties::check_lost(
    const node_facts& node, const raft::status& now, const raft::input& in) {
  const auto* lost = std::get_if<raft::peer_lost>(&in);
  if (lost == nullptr || linked_ == nullptr || !linked_(now.self, lost->peer)) return;
  add("lost connections",
      absl::StrCat("reports ", nodes_[lost->peer].name, " as lost, but is connected to it"),
      node);
}

void quorum_properties::follow_way_back(node_facts& leader, const raft::effects& out) {
  for (const raft::outbound& sent : out.urgent) {
    const auto* request = std::get_if<raft::append_request>(&sent.body);
    if (request == nullptr) continue;
    way_back& back = leader.refused[sent.to];
    if (request->previous.index < back.at) back.asked = request->previous.index;
  }
}

/// Each refusal must move the leader back by at least a term of one of the two logs (thesis 3.5),
/// not by one entry. Otherwise a node that was away for long would need a round trip for each
/// missed entry.
void quorum_properties::check_way_back(node_facts& leader, const raft::received& in) {
  const auto* ack = std::get_if<raft::append_reply>(&in.body);
  if (ack == nullptr || ack->term != leader.term) return;
  way_back& back = leader.refused[in.from];
  if (ack->accepted) return void(back = {});
  // Other refusals answer appends that were sent before the leader knew, and come in any order.
  if (back.steps != 0 && (ack->index >= back.at || ack->index != back.asked)) return;
  ++back.steps;
  back.at = back.asked = ack->index;
  constexpr std::size_t few = 8;
  if (back.steps <= few) return;
  const std::size_t terms = leader.log.count_terms() + nodes_[in.from].log.count_terms();
  if (back.steps <= few + terms) return;
  add("catching up",
      absl::StrFormat(
          "goes back to index %d in %d steps, where the logs have %d terms between them",
          back.at.value(),
          back.steps,
          terms),
      leader);
}

/// A refusal must not send the leader back into the part where the logs agree. It would resend,
/// mostly from its disk, entries that the follower has.
void quorum_properties::check_hint(
    const node_facts& node, const raft::received& in, const raft::effects& out) {
  const auto* append = std::get_if<raft::append_request>(&in.body);
  const node_facts& leader = nodes_[in.from];
  if (append == nullptr || !leader.leads || leader.term != append->term) return;
  for (const raft::outbound& m : out.after_save) {
    const auto* reply = std::get_if<raft::append_reply>(&m.body);
    if (reply == nullptr || m.to != in.from || reply->accepted || reply->term != append->term)
      continue;
    const index_t agreed = node.log.agreement_with(leader.log);
    if (reply->hint.index >= std::min(agreed, append->previous.index.previous())) continue;
    add("catching up",
        absl::StrFormat(
            "sends its leader back to index %d, where the logs agree up to %d",
            reply->hint.index.value(),
            agreed.value()),
        node);
  }
}

void quorum_properties::check_elected(const node_facts& leader) {
  const auto voted = [&leader](node_id id) {
    return leader.ballots.contains(id);
  };
  if (is_majority(leader.members, voted)) return;
  add("elected by a majority",
      absl::StrFormat(
          "leads term %d with %d of %d votes (%s), but needs %d",
          leader.term.value(),
          leader.ballots.size(),
          leader.members.voters.size(),
          names_of(leader.ballots),
          others_needed(leader) + 1),
      leader);
}

void quorum_properties::check_reads(
    node_id self, const raft::input& in, const raft::effects& out, index_t committed) {
  node_facts& node = nodes_[self];
  if (const auto* read = std::get_if<raft::read>(&in))
    node.reads[read->id] = {committed, node.round};
  for (const raft::outbound& m : out.urgent) {
    if (const auto* beat = std::get_if<raft::heartbeat>(&m.body))
      node.round = std::max(node.round, beat->round);
  }
  for (const raft::read_grant& grant : out.reads) {
    const auto asked = node.reads.find(grant.id);
    if (asked == node.reads.end()) continue;
    check_read(self, node, asked->second, grant.index);
    node.reads.erase(asked);
  }
}

void quorum_properties::check_read(
    node_id self, const node_facts& node, const asked_read& asked, index_t granted) {
  if (granted < asked.committed) {
    add("read index",
        absl::StrFormat(
            "a read may see index %d, though index %d was committed when it arrived",
            granted.value(),
            asked.committed.value()),
        node);
  }
  const auto has_confirmed = [&](node_id id) {
    const auto last = node.confirmed.find(id);
    return id == self || (last != node.confirmed.end() && last->second > asked.rounds_begun);
  };
  if (is_majority(node.members, has_confirmed)) return;
  const auto others = std::ranges::count_if(
      node.confirmed, [&](const auto& each) { return has_confirmed(each.first); });
  add("read index",
      absl::StrFormat(
          "answers a read without knowing that it still leads term %d: since the read arrived %d%s "
          "confirmed it, but %d must",
          node.term.value(),
          others,
          others == 1 ? " other has" : " others have",
          others_needed(node)),
      node);
}

void quorum_properties::check_majority(node_id self, std::uint64_t ticks) {
  if (election_ticks_ == 0) return;
  node_facts& leader = nodes_[self];
  for (const auto& [id, other] : nodes_)
    leader.silence[id] += ticks;
  const auto is_heard = [&](node_id id) {
    return id == self || leader.silence[id] <= election_ticks_ + 1;
  };
  if (is_majority(leader.members, is_heard)) return;
  std::set<node_id> heard;
  for (const auto& [id, since] : leader.silence)
    if (&nodes_[id] != &leader && since <= election_ticks_ + 1) heard.insert(id);
  add("check quorum",
      absl::StrFormat(
          "leads term %d, but for a long time no member%s has answered it; it needs %d others",
          leader.term.value(),
          heard.empty() ? "" : " except " + names_of(heard),
          others_needed(leader)),
      leader);
}

/// A leader must commit as soon as a majority holds an entry, because no later input may come.
void quorum_properties::check_prompt(
    node_facts& leader, const raft::status& now, const raft::input& in) {
  const auto* got = std::get_if<raft::received>(&in);
  const auto* ack = got == nullptr ? nullptr : std::get_if<raft::append_reply>(&got->body);
  const auto* saved = std::get_if<raft::saved>(&in);
  const auto holds = [&](node_id who, index_t upto) {
    leader.held[who] = std::max(leader.held[who], upto);
  };
  if (ack != nullptr && ack->accepted && ack->term == leader.term) {
    holds(got->from, ack->index);
  } else if (saved != nullptr && saved->last.term == leader.term) {
    holds(now.self, saved->last.index);
  } else {
    return;
  }
  index_t common = now.commit;
  for (const auto& each : leader.held) {
    const index_t upto = each.second;
    if (upto > common && is_held_by_majority(leader.members, leader.held, upto)) common = upto;
  }
  if (common == now.commit || leader.log.at(common) != leader.term) return;
  add("commits are prompt",
      absl::StrFormat(
          "knows that a majority has index %d of its term, but has committed up to %d only",
          common.value(),
          now.commit.value()),
      leader);
}

/// In a joint configuration, a commit needs majorities of both sets (thesis 4.3).
void quorum_properties::check_joint_commit(node_facts& leader, const raft::status& now) {
  const index_t at = leader.joint_at;
  if (!at.is_none() && at <= now.commit) {
    leader.joint_at = {};
    if (!is_held_by_majority(leader.joint, leader.held, at)) {
      add("joint consensus",
          absl::StrFormat(
              "commits the joint configuration at index %d without a majority of both %s and %s",
              at.value(),
              "(" + names_of(leader.joint.outgoing) + ")",
              "(" + names_of(leader.joint.voters) + ")"),
          leader);
    }
  }
  const index_t newest = leader.configured_by.index;
  if (leader.members.outgoing.empty() || newest <= now.commit || newest == leader.joint_at) return;
  leader.joint_at = newest;
  leader.joint = leader.members;
}

bool quorum_properties::could_win(const node_facts& candidate) const {
  return !candidate.gone && is_majority(candidate.members, [&](node_id id) {
    const auto voter = nodes_.find(id);
    return voter != nodes_.end() && !voter->second.gone && !voter->second.members.voters.empty()
           && candidate.last() >= voter->second.last();
  });
}

/// Checks that a node without the last committed entry could not win an election now, whatever
/// messages are lost: a majority must have longer or newer logs.
void quorum_properties::committed(node_id leader, const raft::entry_id& last) {
  for (const auto& [id, candidate] : nodes_) {
    const bool has_it = candidate.log.at(last.index) == last.term;
    if (has_it || !could_win(candidate)) continue;
    return add(
        "committed entries survive elections",
        absl::StrFormat(
            "committed %s, and %s, whose log ends at %s, could win an election without it",
            place_words(last),
            candidate.name,
            place_words(candidate.last())),
        nodes_[leader]);
  }
}

}  // namespace atomix::sim
