// SPDX-License-Identifier: Apache-2.0
// What must hold after every step, each as a sentence that one can say in a review. What no single
// node can see, the simulator checks.
#include "raft/base/check.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <algorithm>

namespace atomix::raft {

mark core::state::take_mark(const input& in) const {
  return {
      hard, {log.term_at(commit), commit}, log.last(), emitted, leading() != nullptr, is_quiet(in)};
}

bool core::state::is_quiet(const input& in) const {
  const auto* passed = std::get_if<tick>(&in);
  if (passed == nullptr || passed->count > quiet_ticks()) return false;
  // A tick is not quiet if the clock ran ahead of the ticks or jumped: it may have reached a
  // deadline.
  return now_ms && passed->now_ms <= *now_ms + passed->count * options.tick_ms;
}

void core::state::check_state() const {
  ATOMIX_CHECK(commit <= log.last().index, "committed entries are in the log");
  ATOMIX_CHECK(emitted == commit, "committed entries are handed over at once");
  ATOMIX_CHECK(applied <= emitted, "the host applies only what it was given");
  ATOMIX_CHECK(log.durable() <= log.last().index, "durable entries are in the log");
  ATOMIX_CHECK(log.last().term <= hard.term, "no entry is of a later term than the node");
  ATOMIX_CHECK(
      configurations.back().first <= log.last().index, "the configuration in force is in the log");
  if (std::holds_alternative<candidate>(role)) {
    ATOMIX_CHECK(hard.vote == options.self, "a candidate votes for itself");
  }
  const auto* l = leading();
  if (l == nullptr) return;
  ATOMIX_CHECK(hard.vote == options.self, "a leader has voted for itself");
  ATOMIX_CHECK(log.last().term == hard.term, "the leader's log ends with an entry of its term");
  ATOMIX_CHECK(
      l->match <= log.durable(), "the leader counts its own entries once they are durable");
  ATOMIX_CHECK(
      l->reads.waiting.empty() || !l->reads.asking.empty() || commit < l->first_of_term,
      "reads wait only for the round before theirs and for the leader's first commit");
  for (const auto& [id, p] : l->peers) {
    ATOMIX_CHECK(id != options.self, "a leader does not follow itself");
    ATOMIX_CHECK(p.match() < p.next(), "entries that a follower has are not sent again");
    ATOMIX_CHECK(p.match() <= log.last().index, "a follower holds no more than the leader sent");
    ATOMIX_CHECK(p.next() <= log.last().index.next(), "only entries that exist are sent");
    ATOMIX_CHECK(
        p.counts_what_is_under_way(), "only entries under way count in a follower's window");
  }
}

void core::state::check_transition(const mark& before) const {
  ATOMIX_CHECK(hard.term >= before.hard.term, "terms never go back");
  const bool same_term = hard.term == before.hard.term;
  if (same_term && !before.hard.vote.is_none()) {
    ATOMIX_CHECK(hard.vote == before.hard.vote, "a node votes once in a term");
  }
  ATOMIX_CHECK(commit >= before.commit.index, "commit never goes back");
  ATOMIX_CHECK(log.holds(before.commit), "committed entries do not change");
  if (before.leads && same_term) {
    ATOMIX_CHECK(log.holds(before.last), "a leader only appends to its log");
    ATOMIX_CHECK(
        leading() != nullptr || std::holds_alternative<follower>(role),
        "a leader steps down to follower");
  }
  if (before.quiet) {
    ATOMIX_CHECK(
        out.empty() && hard == before.hard && (leading() != nullptr) == before.leads,
        "skipped ticks have no effect");
  }
  // A snapshot covers the entries that were not handed over.
  const index_t handed_over = std::max(before.emitted, out.save.begins_behind);
  ATOMIX_CHECK(
      out.committed.size() == commit.value() - handed_over.value(),
      "each committed entry is handed over once");
  ATOMIX_CHECK(
      out.save.entries.empty() || out.save.entries.back().id == log.last(),
      "the saved entries are the end of the log");
}

}  // namespace atomix::raft
