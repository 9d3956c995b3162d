// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/raft_properties.hpp"

#include "sim/service/wire/wire_words.hpp"

#include "raft/base/crc32c.hpp"
#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::sim {
namespace {

// Reading the media for every promise costs too much. Votes and the first acknowledgements of a
// term are always audited. The interval between other audits grows with the log, as their cost
// does.
constexpr std::uint64_t audit_growth = 4;

std::uint64_t fingerprint_of(const raft::entry& e) {
  std::uint64_t z = (e.id.term.value() << 48U) ^ (e.time.value() << 4U);
  z ^= static_cast<std::uint64_t>(e.kind);
  z = (z ^ (z >> 31U)) * 0x9e3779b97f4a7c15ULL;
  return z ^ crc32c(e.data.view()) ^ (std::uint64_t{e.data.size()} << 32U);
}

}  // namespace

void raft_properties::add_node(node_id id, const std::string& name, std::size_t lane) {
  nodes_[id].name = name;
  nodes_[id].lane = lane;
  promises_.add_node(id, name);
  needless_.add_node(id, name);
  appended_.add_node(id, name);
  times_.add_node(id, name);
  quorums_.add_node(id, name);
}

void raft_properties::restarted(node_id id) {
  promises_.restarted(id);
  needless_.restarted(id);
  appended_.restarted(id);
  times_.restarted(id);
  quorums_.restarted(id);
  node_facts& node = nodes_[id];
  node.role = raft::role_name::follower;
  node.term = {};  // the node may lose a term that it had not made durable
  node.last = {};
  node.committed = {};
  node.applied = {};
  node.snapshot = {};
}

void raft_properties::started(const raft::status& now) {
  went_on_from(now.self, {term_t{}, now.commit});
}

/// Until the first commit, the empty snapshot of `atomix init` counts as a saved configuration.
void raft_properties::follow_beginning(
    const raft::core& after, const raft::status& now, const raft::effects& out) {
  const index_t at = after.members().founded_at;
  if (!log_.empty() || at.is_none()) return;
  recorded_log_.begin_behind(at);
  const bool commits = !out.committed.empty();
  if (out.save.begins_behind != at && !commits) return;
  const raft::entry first{
      {term_t{1}, at},
      raft::entry_kind::configuration,
      log_time{},
      shared_bytes{raft::encode(after.members())}};
  know(now.self, first, term_t{});
  if (!commits) return;
  golden_.push_back({first.id.term, first.id.term, fingerprint_of(first), now.self});
  log_.push_back({first, findings_.where().now()});
}

/// The node starts from a snapshot, so all entries up to `last` must have been committed.
void raft_properties::went_on_from(node_id id, const raft::entry_id& last) {
  node_facts& node = nodes_[id];
  node.committed = last.index;
  const bool is_first = log_.empty() && beginnings_.contains(last.index);
  const bool is_known =
      last.index <= committed() && count_upto(log_, last.index) != 0
      && (last.term.is_none() || entry_at(log_, last.index).entry.id.term == last.term);
  if (last.index.is_none() || is_first || is_known) return;
  add("snapshots hold what was committed",
      absl::StrCat("installs a snapshot of ", place_words(last), ", which was not committed"),
      node);
}

void raft_properties::stepped(
    const raft::core& after, const raft::input& in, const raft::effects& out) {
  const raft::status now = after.view();
  if (findings_.where().trace().is_read()) remark(now, in, out);
  node_facts& node = nodes_[now.self];
  const auto& saved = out.save.entries;
  const index_t begins_behind = out.save.begins_behind;
  if (!begins_behind.is_none())
    went_on_from(now.self, {after.term_at(begins_behind), begins_behind});
  follow_beginning(after, now, out);
  if (!saved.empty()) {
    const index_t first = saved.front().id.index;
    const term_t before = first.value() > 1 ? after.term_at(first.previous()) : term_t{};
    saw_saved(now.self, first, before, saved);
  }
  if (now.role == raft::role_name::leader
      && (node.role != raft::role_name::leader || node.term != now.state.term)) {
    check_complete(after, now);
  }
  const auto* done = std::get_if<raft::saved>(&in);
  if (done != nullptr && !done->last.index.is_none()) {
    for (known_entry& first : known_[index_t{1}])
      if (first.only == now.self) first.only = {};
  }
  check_one_change(after, now);
  saw_status(now, out);
  if (watcher_ != nullptr) watcher_->stepped(now, out);
  if (other_check_) other_check_({after, now, in, out});
  promises_.stepped(after, now);
  needless_.stepped(now, in, out);
  appended_.stepped(now, node.configured, in, out);
  times_.stepped(now, in, out);
  quorums_.stepped(after, now, in, out, committed());
  if (const auto* got = std::get_if<raft::received>(&in)) saw_message(after, now, *got);
  const index_t before = committed();
  saw_committed(now.self, now.state.term, out.committed);
  if (committed() == before) return;
  // A step that changes the members may commit some entries under the old ones, and some under the
  // new.
  const bool changes = std::ranges::any_of(
      saved, [](const raft::entry& e) { return e.kind == raft::entry_kind::configuration; });
  if (changes) {
    committed_under_ = {};
  } else if (committed_under_.voters.empty() || committed_by_ != after.configured_by()) {
    committed_under_ = after.members();
    committed_by_ = after.configured_by();
  }
  if (now.role == raft::role_name::leader) quorums_.committed(now.self, last_committed());
  if (durability_ != nullptr && is_due(commits_))
    durability_->check(last_committed(), committed_under_);
}

// A promise counts when it arrives. One that a crash cut off before it was durable was never given.
void raft_properties::saw_message(
    const raft::core& after, const raft::status& now, const raft::received& in) {
  if (const auto* vote = std::get_if<raft::vote_reply>(&in.body)) {
    if (!vote->granted || vote->kind != raft::ballot::vote) return;
    saw_vote(in.from, now.self, vote->term);
    promises_.voted(in.from, now.self, vote->term);
    if (durability_ != nullptr) durability_->look_at(in.from);
  }
  // A candidate has voted for itself, so after a restart it must not vote for another in that term.
  const auto* asks = std::get_if<raft::vote_request>(&in.body);
  if (asks != nullptr && asks->kind == raft::ballot::vote) {
    promises_.voted(in.from, in.from, asks->term);
    if (durability_ != nullptr) durability_->look_at(in.from);
  }
  const auto* ack = std::get_if<raft::append_reply>(&in.body);
  const bool counts = ack != nullptr && ack->accepted && now.role == raft::role_name::leader
                      && ack->term == now.state.term;
  if (!counts) return;
  // The first acknowledgement in a term covers entries that may have replaced others.
  const bool first = promises_.of(in.from).ack_term < ack->term;
  const term_t acknowledged = after.term_at(ack->index);
  if (!acknowledged.is_none())
    promises_.acknowledged(in.from, ack->term, {acknowledged, ack->index});
  if (durability_ != nullptr && (first || is_due(acknowledged_))) durability_->look_at(in.from);
}

bool raft_properties::is_due(std::uint64_t& since_last) const {
  if (++since_last < 1 + log_.size() / audit_growth) return false;
  since_last = 0;
  return true;
}

void raft_properties::remark(
    const raft::status& now, const raft::input& in, const raft::effects& out) const {
  const auto tell = [&](const char* what, node_id other, const raft::message& m) {
    const auto who = nodes_.find(other);
    findings_.where().remark(
        trace_kind::raft,
        absl::StrCat(
            nodes_.at(now.self).name,
            what,
            who == nodes_.end() ? "?" : who->second.name,
            " ",
            message_words(m)));
  };
  if (const auto* got = std::get_if<raft::received>(&in)) tell(" from ", got->from, got->body);
  for (const raft::outbound& m : out.urgent)
    tell(" to ", m.to, m.body);
  for (const raft::outbound& m : out.after_save)
    tell(" once saved to ", m.to, m.body);
}

void raft_properties::saw_status(const raft::status& now, const raft::effects& out) {
  node_facts& node = nodes_[now.self];
  if (now.state.term < node.term) {
    add("terms never go back",
        absl::StrCat(
            "was in term ", node.term.value(), ", and is now in term ", now.state.term.value()),
        node);
  }
  if (now.role == raft::role_name::leader) {
    saw_leader(now.self, now.state.term);
    const bool led_before = node.role == raft::role_name::leader && node.term == now.state.term;
    const auto& saved = out.save.entries;
    if (led_before && !saved.empty() && saved.front().id.index != node.last.index.next()) {
      add("leader append-only",
          absl::StrFormat(
              "its log ended at %s, but it overwrote it from %s",
              place_words(node.last),
              place_words(saved.front().id)),
          node);
    }
    if (led_before && now.last.index < node.last.index)
      add("leader append-only", absl::StrCat("its log shrank to ", place_words(now.last)), node);
  }
  if (now.role != raft::role_name::leader) check_known_leader(now);
  recorder* const record = findings_.where().recording();
  if (record != nullptr && (node.role != now.role || node.term != now.state.term)) {
    record->role(node.lane, to_string(now.role), now.state.term.value());
  }
  node.role = now.role;
  node.term = now.state.term;
  node.last = now.last;
}

void raft_properties::saw_vote(node_id voter, node_id candidate, term_t term) {
  node_facts& node = nodes_[voter];
  const auto [vote, fresh] = node.votes.emplace(term, candidate);
  if (fresh || vote->second == candidate) return;
  add("one vote per term",
      absl::StrFormat(
          "voted for %s and for %s in term %d",
          nodes_[vote->second].name,
          nodes_[candidate].name,
          term.value()),
      node);
}

void raft_properties::saw_leader(node_id id, term_t term) {
  node_facts& node = nodes_[id];
  const auto leader = leaders_.emplace(term, id).first;
  if (leader->second == id) return;
  add("election safety",
      absl::StrCat(nodes_[leader->second].name, " led term ", term.value(), " as well"),
      node);
}

/// Only one membership change may be uncommitted at a time (thesis 4.1).
void raft_properties::check_one_change(const raft::core& after, const raft::status& now) {
  node_facts& node = nodes_[now.self];
  const index_t before = std::exchange(node.configured, after.configured_by().index);
  const bool leads = now.role == raft::role_name::leader && node.role == now.role;
  if (!leads || node.configured == before || before <= now.commit) return;
  add("one change at a time",
      absl::StrCat("changes the members while index ", before.value(), " is not committed"),
      node);
}

/// The leader that a node names must lead its term: clients are sent there, and its entries are
/// accepted (thesis 3.3).
void raft_properties::check_known_leader(const raft::status& now) {
  if (now.leader.is_none()) return;
  const auto led = leaders_.find(now.state.term);
  if (led != leaders_.end() && led->second == now.leader) return;
  add("reported leaders exist",
      absl::StrFormat(
          "reports %s as the leader of term %d, which it never was",
          nodes_[now.leader].name,
          now.state.term.value()),
      nodes_[now.self]);
}

void raft_properties::check_complete(const raft::core& leader, const raft::status& now) {
  // A candidate may win a term that is over: then it need not know what later terms committed.
  std::size_t count = golden_.size();
  while (count > 0 && golden_[count - 1].committed_in >= now.state.term)
    --count;
  if (count == 0) return;
  // By log matching, agreement on the last entry is agreement on all before.
  const raft::entry_id& last = log_[count - 1].entry.id;
  if (leader.holds(last)) return;
  add("leader completeness",
      absl::StrFormat(
          "leads term %d without the committed entry of %s",
          now.state.term.value(),
          place_words(last)),
      nodes_[now.self]);
}

void raft_properties::saw_saved(
    node_id id, index_t, term_t before, const std::vector<raft::entry>& saved) {
  node_facts& node = nodes_[id];
  if (findings_.where().recording() != nullptr)
    recorded_log_.saved(node.lane, saved, findings_.where().now());
  for (const raft::entry& e : saved) {
    know(id, e, before);
    before = e.id.term;
  }
}

void raft_properties::know(node_id id, const raft::entry& e, term_t before) {
  std::vector<known_entry>& others = known_[e.id.index];
  const std::uint64_t fingerprint = fingerprint_of(e);
  for (known_entry& k : others) {
    if (k.term != e.id.term) continue;
    if (k.fingerprint == fingerprint && k.before == before) {
      if (k.only != id) k.only = {};
      return;
    }
    // A founder may fail to save its first entry. No other node has heard of it, so it founds
    // again.
    const bool founds = e.id.index == index_t{1} && e.kind == raft::entry_kind::configuration;
    if (founds && k.only == id) {
      k.fingerprint = fingerprint;
      return;
    }
    add("log matching",
        absl::StrCat("two logs differ at or before ", place_words(e.id)),
        nodes_[id]);
    return;
  }
  others.push_back({e.id.term, before, fingerprint, id});
}

void raft_properties::saw_committed(
    node_id id, term_t term, const std::vector<raft::entry>& committed) {
  node_facts& node = nodes_[id];
  const bool is_recorded = findings_.where().recording() != nullptr;
  for (const raft::entry& e : committed) {
    if (e.id.index != node.committed.next()) {
      add("each entry once, in order",
          absl::StrCat(place_words(e.id), " came after index ", node.committed.value()),
          node);
    }
    node.committed = e.id.index;
    if (is_recorded) recorded_log_.committed(node.lane, e, findings_.where().now());
    const index_t first = log_.empty() ? index_t{1} : log_.front().entry.id.index;
    const std::size_t slot = e.id.index.value() - first.value();
    const std::uint64_t fingerprint = fingerprint_of(e);
    if (slot == golden_.size()) {
      golden_.push_back({e.id.term, term, fingerprint, id});
      log_.push_back({e, findings_.where().now()});
    }
    if (slot >= golden_.size() || golden_[slot].fingerprint == fingerprint) continue;
    add("state machine safety",
        absl::StrFormat(
            "committed %s, where %s had committed another entry, of term %d",
            place_words(e.id),
            nodes_[golden_[slot].committed_by].name,
            golden_[slot].term.value()),
        node);
  }
}

void raft_properties::add(std::string property, std::string sentence, const node_facts& node) {
  findings_.add(std::move(property), std::move(sentence), node.name);
}

// --- Nodes that have applied the same entries are in the same state

index_t raft_properties::applied_by(node_id node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? index_t{} : found->second.applied;
}

void raft_properties::applied_to(
    node_id id, const actors::applied_state& now, const equal_states::resource_list& all) {
  node_facts& node = nodes_[id];
  if (now.index <= node.applied) {
    add("each entry once, in order",
        absl::StrCat(
            "has applied up to index ", now.index.value(), " after ", node.applied.value()),
        node);
  }
  node.applied = now.index;
  std::string difference = states_.compare({node.name, node.snapshot}, now, all);
  if (!difference.empty()) add("equal state at equal index", std::move(difference), node);
}

void raft_properties::machine_threw(node_id id, index_t index, const std::string& text) {
  add("machines do not throw", absl::StrCat("at index ", index.value(), ", ", text), nodes_[id]);
}

// A real difference at that index would have ended the run already.
void raft_properties::found_difference(node_id id, const std::string& text) {
  if (findings_.empty()) add("reported differences exist", "reports that " + text, nodes_[id]);
}

}  // namespace atomix::sim
