// SPDX-License-Identifier: Apache-2.0
// Thesis 3.5 and 3.6 (replication, commit), 10.2.1 (the leader writes while it sends).
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <algorithm>
#include <utility>

namespace atomix::raft {

// --- Follower

void core::state::receive(node_id from, const append_request& m) {
  ATOMIX_CHECK(leading() == nullptr, "a term has one leader");
  become_follower(hard.term, from);
  if (!log.holds(m.previous)) {
    const bool gap = m.previous.index > log.last().index;
    sometimes(gap ? probe::append_beyond_log : probe::append_in_conflict);
    const entry_id hint = log.last_within(m.previous);
    promise(from, append_reply{hard.term, false, m.previous.index, hint});
    return;
  }
  accept_entries(m.entries);
  if (planted(bug::late_append_truncates) && !m.entries.empty()
      && m.entries.back().id.index < log.last().index)
    log.truncate(m.entries.back().id.index.next());
  const index_t vouched = m.entries.empty() ? m.previous.index : m.entries.back().id.index;
  if (vouched < log.last().index) sometimes(probe::append_within_log);
  const index_t known = planted(bug::commit_beyond_match) ? log.last().index : vouched;
  commit = std::max(commit, std::min(m.commit, known));
  promise(from, append_reply{hard.term, true, vouched, {}});
}

/// A repeated or late append must not cut what came after it, so only a real conflict truncates.
void core::state::accept_entries(const std::vector<entry>& entries) {
  for (const entry& e : entries) {
    if (e.id.index <= log.last().index) {
      const bool known = log.holds(e.id);
      sometimes(known ? probe::entry_repeated : probe::entry_replaced);
      if (known) continue;
      ATOMIX_CHECK(e.id.index > commit, "committed entries are never replaced");
      log.truncate(e.id.index);
      const index_t kept =
          planted(bug::replaced_configuration_stays) ? e.id.index : log.last().index;
      while (configurations.back().first > kept)
        configurations.pop_back();
    }
    append(e);
  }
}

void core::state::receive(node_id from, const heartbeat& m) {
  ATOMIX_CHECK(leading() == nullptr, "a term has one leader");
  become_follower(hard.term, from);
  if (hear_commit(m.commit)) sometimes(probe::commit_by_heartbeat);
  hear_time(m.time);
  send(from, heartbeat_reply{hard.term, m.round});
}

void core::state::receive(node_id from, const log_begins& m) {
  ATOMIX_CHECK(leading() == nullptr, "a term has one leader");
  become_follower(hard.term, from);
  const bool is_long_enough =
      planted(bug::log_begin_matched_by_index) && m.behind.index <= log.last().index;
  if (log.holds(m.behind) || is_long_enough) {
    promise(from, append_reply{hard.term, true, m.behind.index, {}});
  } else {
    out.snapshot_from = from;
  }
}

/// The commit index of a heartbeat or of `log_begins` is one that this node has acknowledged in the
/// message's term. Both the entry and the term were durable by then, so no delay explains that one
/// of them is missing. `log_begins` needs the index too, as the snapshot would cover the gap.
bool core::state::proves_loss(const message& m) const {
  if (planted(bug::lost_entries_unnoticed)) return false;
  const auto is_missing = [this](const auto& told) {
    if (told.commit.is_none() || told.term < hard.term) return false;
    return told.term > hard.term || told.commit > log.last().index;
  };
  if (const auto* beat = std::get_if<heartbeat>(&m)) return is_missing(*beat);
  const auto* begins = std::get_if<log_begins>(&m);
  return begins != nullptr && is_missing(*begins);
}

/// Raises the commit index to `told`, within our log. Returns whether it has changed.
bool core::state::hear_commit(index_t told) {
  const index_t known = std::min(told, log.last().index);
  if (known <= commit) return false;
  commit = known;
  return true;
}

/// Heartbeats may overtake each other, and the entry that begins the leader's term.
void core::state::hear_time(log_time told) {
  if (log.last().term != hard.term) return;
  if (shown.term != hard.term) shown = {hard.term, log_time{}};
  shown.time = std::max(shown.time, told);
}

// --- Leader

void core::state::receive(node_id from, const append_reply& m) {
  auto* l = leading();
  if (l == nullptr) return;
  const auto peer = l->peers.find(from);
  if (peer == l->peers.end()) return;
  progress& p = peer->second;
  p.heard_tick = l->ticks;
  p.is_lost = false;
  if (m.accepted) {
    ATOMIX_CHECK(m.index <= log.last().index, "followers accept only what the leader has");
    p.accepted(m.index);
    advance_commit();
  } else {
    const index_t retry = log.last_within(m.hint).index.next();
    if (retry < m.index) sometimes(probe::refusal_skips_entries);
    p.refused(m.index, retry);
  }
  if (leading() == nullptr) return;
  replicate(from, p);
  continue_transfer();
}

void core::state::receive(node_id from, const heartbeat_reply& m) {
  auto* l = leading();
  if (l == nullptr) return;
  const auto peer = l->peers.find(from);
  if (peer == l->peers.end()) return;
  progress& p = peer->second;
  p.heard_tick = l->ticks;
  p.is_lost = false;
  p.round = std::max(p.round, m.round);
  if (p.heartbeat_answered()) {
    sometimes(probe::append_sent_again);
    replicate(from, p);
  }
  confirm_reads();
}

void core::state::append(entry e) {
  out.save.entries.push_back(e);
  if (e.kind == entry_kind::configuration) {
    auto c = decode_configuration(e.data.view());
    ATOMIX_CHECK(c.ok(), "a configuration in the log can be read");
    // A configuration is in force once it is appended, not once it is committed (thesis 4.1).
    use_configuration(e.id.index, *std::move(c));
  }
  log.append(std::move(e));
}

void core::state::append_own(entry_kind kind, shared_bytes data) {
  const entry_id id{hard.term, log.last().index.next()};
  append({id, kind, std::max(log.last_time(), leader_now()), std::move(data)});
  if (planted(bug::leader_counts_unsynced)) {
    leading()->match = log.last().index;
    log.note_saved(log.last());
    advance_commit();
  }
}

void core::state::replicate_to_all() {
  for (auto& [id, p] : leading()->peers)
    replicate(id, p);
}

/// Returns the last entry that may be sent to this follower.
index_t core::state::end_for(const progress& p) const {
  if (p.is_reserve) return {};
  return p.learns ? commit : log.last().index;
}

void core::state::replicate(node_id to, progress& p) {
  const index_t end = end_for(p);
  while (p.next() <= end && p.may_send(options.inflight_bytes_max)) {
    if (p.next() <= log.begin().index) {
      sometimes(probe::follower_needs_snapshot);
      p.out_of_reach();
      send(to, log_begins{hard.term, log.begin(), std::min(commit, p.match())});
      return;
    }
    if (p.next() < log.first_cached()) {
      sometimes(probe::follower_needs_disk);
      p.load_started();
      out.loads.push_back({to, p.next(), options.append_bytes_max});
      return;
    }
    send_append(to, p, log.slice(p.next(), options.append_bytes_max, end));
  }
  if (p.next() <= end) sometimes(probe::follower_must_wait);
}

void core::state::send_append(node_id to, progress& p, std::vector<entry> entries) {
  const index_t previous = p.next().previous();
  const index_t last = entries.back().id.index;
  std::size_t bytes = 0;
  for (const entry& e : entries)
    bytes += log_view::cost(e);
  p.sent(last, bytes);
  send(
      to, append_request{hard.term, {log.term_at(previous), previous}, commit, std::move(entries)});
}

void core::state::on(const loaded& in) {
  auto* l = leading();
  if (l == nullptr) return;
  const auto peer = l->peers.find(in.peer);
  if (peer == l->peers.end()) return;
  progress& p = peer->second;
  p.load_ended(!in.entries.empty());
  // The result may be stale: a write may have replaced the entries, or the request is from an
  // earlier term.
  const bool ours = std::all_of(
      in.entries.begin(), in.entries.end(), [&](const entry& e) { return log.holds(e.id); });
  const bool fits = !in.entries.empty() && in.entries.front().id.index == p.next()
                    && p.next() > log.begin().index && p.next() <= end_for(p);
  if (!ours || !fits) sometimes(probe::load_outdated);
  if (ours && fits && p.may_send(options.inflight_bytes_max)) {
    std::vector<entry> entries = in.entries;
    while (entries.back().id.index > end_for(p))
      entries.pop_back();
    send_append(in.peer, p, std::move(entries));
  }
  replicate(in.peer, p);
}

void core::state::send_heartbeat(node_id to, const progress& p) {
  // Never send a commit index beyond what the follower is known to hold: the rest of its log may
  // not be ours.
  const index_t held = planted(bug::commit_beyond_match) ? commit : p.match();
  send(to, heartbeat{hard.term, std::min(commit, held), leading()->reads.round, leader_now()});
}

void core::state::beat() {
  auto& l = *leading();
  l.heartbeat_elapsed = 0;
  l.caught_up = commit;
  l.reads.has_asked_all = l.reads.asks_nearest = false;
  change_is_due = true;
  for (auto& [id, p] : l.peers) {
    p.heartbeat_due();
    send_heartbeat(id, p);
  }
}

index_t core::state::held_by_majority() const {
  const auto& l = *leading();
  const auto held_by = [&](node_id id) {
    if (id == options.self) return l.match;
    const auto peer = l.peers.find(id);
    return peer == l.peers.end() ? index_t{} : peer->second.match();
  };
  if (planted(bug::removed_leader_counts_itself)) {
    configuration counted = active();
    counted.voters.insert(options.self);
    return quorum_index(counted, held_by);
  }
  if (planted(bug::new_majority_commits)) {
    configuration counted = active();
    counted.outgoing.clear();
    return quorum_index(counted, held_by);
  }
  return quorum_index(active(), held_by);
}

void core::state::advance_commit() {
  const index_t held = held_by_majority();
  // Only entries of our own term are committed by counting copies; older ones follow along (thesis
  // 3.6.2). Otherwise a later leader could overwrite an entry that was on a majority – paper figure
  // 8, tests/scripts/raft/old_term_is_not_counted.txt.
  const bool own_term = log.term_at(held) == hard.term || planted(bug::old_term_counted);
  if (held > commit && !own_term) sometimes(probe::old_term_not_counted);
  if (held <= commit || !own_term) return;
  if (leading()->match < held) sometimes(probe::committed_before_own_save);
  if (log.term_at(commit.next()) != hard.term) sometimes(probe::old_entries_committed);
  const index_t change = configurations.back().first;
  const bool changed = change > commit && change <= held;
  commit = held;
  change_is_due = true;
  if (changed) {
    sometimes(active().outgoing.empty() ? probe::configuration_committed : probe::joint_committed);
    add_members(commit);  // an entry that they certainly lack, so that the leader probes them
    replicate_to_all();
  }
  start_read_round();
  // A leader that is no longer a member steps down once that is committed (thesis 4.2.2).
  if (changed && !votes()) become_follower(hard.term, node_id{});
}

}  // namespace atomix::raft
