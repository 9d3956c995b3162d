// SPDX-License-Identifier: Apache-2.0
#include "raft/core/core.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <type_traits>
#include <utility>

namespace atomix::raft {
namespace {

template <class T>
void move_behind(std::vector<T>& first, std::vector<T>&& more) {
  if (first.empty()) {
    first = std::move(more);
    return;
  }
  first.insert(
      first.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

/// Answers a message of an earlier term with the current term. Without an answer, a leader that was
/// cut off, or a node whose pre-votes are all refused, would never learn that it must move on
/// (thesis 9.6).
struct answer_to_the_past {
  term_t term;

  std::optional<message> operator()(const append_request& m) const {
    return append_reply{term, false, m.previous.index, {}};
  }
  std::optional<message> operator()(const heartbeat&) const { return heartbeat_reply{term, 0}; }
  std::optional<message> operator()(const log_begins&) const { return heartbeat_reply{term, 0}; }
  std::optional<message> operator()(const vote_request& m) const {
    return vote_reply{term, m.kind, false};
  }
  template <class Reply>
  std::optional<message> operator()(const Reply&) const {
    return std::nullopt;
  }
};

template <class M, class... Any>
constexpr bool is_one_of = (std::is_same_v<M, Any> || ...);
template <class M>
constexpr bool is_from_leader = is_one_of<M, append_request, heartbeat, timeout_now, log_begins>;

/// The term of a granted pre-vote is one that the candidate would start, so it is not adopted
/// (thesis 9.6).
template <class M>
bool is_granted_pre_vote(const M& m) {
  if constexpr (std::is_same_v<M, vote_reply>) return m.kind == ballot::pre_vote && m.granted;
  return false;
}

}  // namespace

std::string_view to_string(role_name name) {
  switch (name) {
    case role_name::follower:
      return "follower";
    case role_name::pre_candidate:
      return "pre-candidate";
    case role_name::candidate:
      return "candidate";
    case role_name::leader:
      return "leader";
    case role_name::learner:
      return "learner";
  }
  return "unknown";
}

core::state::state(const raft::options& o, recovered_state recovered)
    : options(o),
      hard(recovered.state),
      ordered(recovered.state),
      log({{}, std::move(recovered.entries), recovered.start, std::move(recovered.earlier)}),
      role(follower{}),
      commit(recovered.start.id.index),
      emitted(commit),
      applied(commit),
      random(o.seed) {
  ATOMIX_CHECK(!o.self.is_none(), "a node has a number");
  ATOMIX_CHECK(
      o.heartbeat_ticks < o.election_ticks, "the heartbeat is shorter than the election timeout");
  // The node stopped before it could save the term that it had learned with the snapshot.
  if (hard.term < recovered.start.id.term) hard = {recovered.start.id.term, node_id{}};
  const bool has_changed = !recovered.start.configured.is_none();
  configurations.emplace_back(
      recovered.start.configured, has_changed ? recovered.start.members : o.initial);
  for (index_t i = commit.next(); i <= log.last().index; i = i.next()) {
    const entry& e = log.at(i);
    if (e.kind != entry_kind::configuration) continue;
    auto c = decode_configuration(e.data.view());
    ATOMIX_CHECK(c.ok(), "a configuration in the log can be read");
    configurations.emplace_back(i, *std::move(c));
  }
  reset_election_timer();
  // The only voter has no leader to wait for.
  if (has_quorum(active(), [&](node_id id) { return id == o.self; })) election_timeout = 0;
}

bool core::state::votes() const {
  return !has_forgotten && is_voter(active(), options.self);
}

void core::state::on(const received& in) {
  if (proves_loss(in.body)) {
    sometimes(probe::acknowledged_entries_missing);
    has_forgotten = true;
    become_follower(hard.term, node_id{});
  }
  if (has_forgotten) return;
  if (const auto* vote = std::get_if<vote_reply>(&in.body)) note_vote(*vote);
  std::visit(
      [&]<class M>(const M& m) {
        // Terms are compared here and nowhere else; vote requests have a rule of their own, as a
        // term they ask for is not the sender's yet, and may be refused without being adopted.
        if constexpr (!std::is_same_v<M, vote_request>) {
          if (m.term > hard.term && !is_granted_pre_vote(m))
            become_follower(m.term, is_from_leader<M> ? in.from : node_id{});
        }
        const bool late_vote = planted(bug::late_vote_accepted) && std::is_same_v<M, vote_reply>;
        if (m.term >= hard.term || late_vote) {
          receive(in.from, m);
        } else if (
            auto answer = answer_to_the_past{hard.term}(m);
            answer && !planted(bug::pre_vote_deadlock)) {
          sometimes(probe::past_answered);
          promise(in.from, *std::move(answer));
        }
      },
      in.body);
}

void core::state::on(const saved& in) {
  if (!log.holds(in.last)) sometimes(probe::saved_entry_was_replaced);
  log.note_saved(in.last);
  auto* l = leading();
  // Only a save that ends in an entry of our own term counts. The answer for an earlier term's
  // entry may be stale: a later save may be replacing that entry, and a third bringing it back.
  // Entries of our own term are written only by us, and only once.
  const bool ours = in.last.term == hard.term && log.holds(in.last);
  if (l != nullptr && !ours) sometimes(probe::save_of_earlier_term);
  if (l == nullptr || !ours) return;
  l->match = std::max(l->match, in.last.index);
  advance_commit();
}

void core::state::on(const propose& in) {
  auto* l = leading();
  if (l == nullptr) return sometimes(probe::proposal_without_leader);
  if (l->transfer) {
    sometimes(probe::proposal_waits_for_transfer);
    auto& held = l->transfer->held;
    held.insert(held.end(), in.proposals.begin(), in.proposals.end());
    return;
  }
  append_proposals(in.proposals);
}

void core::state::append_proposals(const std::vector<proposal>& proposals) {
  for (const proposal& p : proposals)
    append_own(p.kind, p.data);
  replicate_to_all();
}

void core::state::on(const raft::applied& in) {
  applied = std::max(applied, std::min(in.index, emitted));
  wanted = in.deadline;
  if (planted(bug::cache_never_trimmed)) return;
  log.trim(applied, options.cache_bytes_max);
  // Entries that all followers have are needed only after a change of leader, so few are cached.
  constexpr std::size_t spare_bytes_max = 16U << 20U;
  index_t unneeded = applied;
  if (const leader* l = leading()) {
    for (const auto& [id, p] : l->peers)
      if (!p.is_reserve) unneeded = std::min(unneeded, p.match());
  }
  log.trim(unneeded, drawn(constant::spare_cache_bytes, spare_bytes_max));
}

void core::state::on(const snapshot_kept& in) {
  const entry_id& last = in.start.id;
  if (log.holds(last)) {
    if (last.index <= applied) log.begin_behind(last);
    return;
  }
  // A leader has all committed entries and needs no snapshot. If it lacks some, it is already
  // deposed.
  if (last.index <= commit || leading() != nullptr) return;
  sometimes(probe::snapshot_installed);
  if (last.term > hard.term) become_follower(last.term, node_id{});
  log = log_view{{{}, {}, in.start, {}}};
  commit = emitted = applied = last.index;
  const bool keeps_members = planted(bug::snapshot_keeps_members) && !active().voters.empty();
  if (!in.start.configured.is_none() && !keeps_members)
    configurations = {{in.start.configured, in.start.members}};
  out.save.begins_behind = last.index;
}

void core::state::on(const peer_lost& in) {
  if (auto* l = leading()) {
    const auto peer = l->peers.find(in.peer);
    if (peer != l->peers.end()) peer->second.lost();
    if (!l->transfer || l->transfer->to != in.peer) return;
    if (planted(bug::held_proposals_dropped)) l->transfer->held.clear();
    end_transfer();
  } else if (!in.peer.is_none() && known_leader() == in.peer) {
    leader_lost();
  }
}

void core::state::finish(const mark& before) {
  note_commit_wait(before);
  if (hard != ordered) {
    out.save.state_changed = true;
    out.save.state = ordered = hard;
  }
  out.committed.reserve(commit.value() - emitted.value());
  while (emitted < commit) {
    emitted = emitted.next();
    out.committed.push_back(log.at(emitted));
  }
  while (configurations.size() > 1 && configurations[1].first <= commit) {
    configurations.erase(configurations.begin());
  }
  check_state();
  check_transition(before);
}

core::core(const raft::options& options, recovered_state recovered)
    : state_(std::make_unique<state>(options, std::move(recovered))) {}
core::~core() = default;
core::core(core&&) noexcept = default;
core& core::operator=(core&&) noexcept = default;

effects core::step(const input& in) {
  const mark before = state_->take_mark(in);
  std::visit([&](const auto& i) { state_->on(i); }, in);
  while (std::exchange(state_->change_is_due, false))
    state_->continue_change();
  state_->finish(before);
  return std::exchange(state_->out, {});
}

status core::view() const {
  const state& s = *state_;
  status v;
  v.self = s.options.self;
  v.role = static_cast<role_name>(s.role.index());
  if (v.role == role_name::follower && !s.votes()) v.role = role_name::learner;
  v.state = s.hard;
  v.leader = s.leading() != nullptr ? s.options.self : s.known_leader();
  v.commit = s.commit;
  v.has_forgotten = s.has_forgotten;
  v.last = s.log.last();
  v.now = s.log.last_time();
  if (const leader* l = s.leading()) {
    v.now = s.leader_now();
    if (l->transfer) v.successor = l->transfer->to;
  }
  return v;
}

std::map<node_id, peer_status> core::peers() const {
  std::map<node_id, peer_status> found;
  const state& s = *state_;
  const auto* l = s.leading();
  if (l == nullptr) return found;
  for (const auto& [id, p] : l->peers) {
    const bool is_active = !p.is_lost && l->ticks - p.heard_tick < s.options.election_ticks;
    // A learner gets only committed entries, so under load it is always a round trip behind.
    const index_t reached = p.learns && !p.probing() ? p.next().previous() : p.match();
    found[id] = {
        p.match(),
        is_active,
        p.inflight_bytes(),
        (l->ticks - p.heard_tick) * s.options.tick_ms,
        !l->caught_up.is_none() && reached >= l->caught_up};
  }
  return found;
}

index_t core::durable() const {
  return state_->log.durable();
}

std::uint64_t core::quiet_ticks() const {
  return state_->quiet_ticks();
}

const configuration& core::members() const {
  return state_->active();
}

entry_id core::configured_by() const {
  const index_t index = state_->configurations.back().first;
  return {state_->log.term_at(index), index};
}

bool core::is_member() const {
  return state_->is_member();
}

bool core::is_settled() const {
  return state_->is_settled();
}

bool core::is_cluster_tentative() const {
  const auto& all = state_->configurations;
  const bool is_committed = all.back().first <= std::max(state_->commit, index_t{1});
  return !is_committed && all.size() > 1 && all[all.size() - 2].second.cluster.empty();
}

bool core::may_reconfigure() const {
  return state_->may_reconfigure();
}

bool core::can_carry(const configuration& target) const {
  return state_->can_carry(target, state_->options.election_ticks);
}

bool core::can_carry(const configuration& target, std::uint64_t ms) const {
  const options& o = state_->options;
  return state_->can_carry(target, std::min<std::uint64_t>(ms / o.tick_ms, o.election_ticks));
}

term_t core::term_at(index_t index) const {
  return state_->log.term_at(index);
}

bool core::holds(entry_id id) const {
  return state_->log.holds(id);
}

index_t core::first_cached() const {
  return state_->log.first_cached();
}

std::vector<entry> core::unapplied() const {
  const log_view& log = state_->log;
  std::vector<entry> entries =
      log.slice(state_->applied.next(), std::numeric_limits<std::size_t>::max(), log.last().index);
  const leader* const l = state_->leading();
  if (l == nullptr || !l->transfer || planted(bug::held_proposals_unseen)) return entries;
  for (const proposal& p : l->transfer->held)
    entries.push_back({{}, p.kind, {}, p.data});
  return entries;
}

void merge(effects& first, effects more) {
  move_behind(first.urgent, std::move(more.urgent));
  move_behind(first.after_save, std::move(more.after_save));
  move_behind(first.committed, std::move(more.committed));
  move_behind(first.reads, std::move(more.reads));
  move_behind(first.loads, std::move(more.loads));
  if (!more.snapshot_from.is_none()) first.snapshot_from = more.snapshot_from;
  if (more.save.state_changed) {
    first.save.state_changed = true;
    first.save.state = more.save.state;
  }
  if (!more.save.begins_behind.is_none()) {
    first.save.begins_behind = more.save.begins_behind;
    first.save.entries.clear();
  }
  if (more.save.entries.empty()) return;
  // What the later step replaced need not be written at all.
  auto& entries = first.save.entries;
  const index_t from = more.save.entries.front().id.index;
  while (!entries.empty() && entries.back().id.index >= from)
    entries.pop_back();
  move_behind(entries, std::move(more.save.entries));
}

}  // namespace atomix::raft
