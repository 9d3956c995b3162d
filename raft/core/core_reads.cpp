// SPDX-License-Identifier: Apache-2.0
// Thesis 6.4: reads that cost no entry. One round of heartbeats confirms all reads that came before
// it.
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <utility>

namespace atomix::raft {

void core::state::on(const raft::read& in) {
  auto* l = leading();
  if (l == nullptr) return sometimes(probe::read_without_leader);
  if (planted(bug::stale_leader_reads)) {
    out.reads.push_back({in.id, commit});
    return;
  }
  l->reads.waiting.push_back(in.id);
  start_read_round();
}

/// The supporter's term proves as much as its reply to a heartbeat would: it had not voted for a
/// later leader when the read began.
std::optional<index_t> core::read_index_with(node_id supporter, term_t term) const {
  const auto* const l = std::as_const(*state_).leading();
  if (l == nullptr || term != state_->hard.term || state_->commit < l->first_of_term)
    return std::nullopt;
  const auto supports = [&](node_id id) {
    return id == state_->options.self || id == supporter;
  };
  return has_quorum(state_->active(), supports) ? std::optional{state_->commit} : std::nullopt;
}

/// One round at a time: what comes meanwhile shares the next one. It goes to the majority that
/// was fastest last time. After a timed heartbeat it goes to all voters, to find that out again.
void core::state::start_read_round() {
  auto& l = *leading();
  read_rounds& r = l.reads;
  if (!r.waiting.empty() && !r.asking.empty()) sometimes(probe::read_waits_for_round);
  if (r.waiting.empty() || !r.asking.empty()) return;
  // Until an entry of our own term is committed we do not know the commit index (thesis 6.4, step
  // 1).
  if (commit < l.first_of_term) sometimes(probe::read_waits_for_own_commit);
  if (commit < l.first_of_term && !planted(bug::read_before_own_commit)) return;
  ++r.round;
  r.index = commit;
  r.asking = std::exchange(r.waiting, {});
  if (r.asking.size() > 1) sometimes(probe::reads_share_round);
  const auto is_near = [&](node_id id) {
    const auto peer = l.peers.find(id);
    return id == options.self || (peer != l.peers.end() && peer->second.is_near);
  };
  r.asks_nearest = std::exchange(r.has_asked_all, true) && has_quorum(active(), is_near);
  for (auto& [id, p] : l.peers) {
    if (is_voter(active(), id) && (p.is_near || !r.asks_nearest)) send_heartbeat(id, p);
  }
  confirm_reads();
}

/// Asks the other voters too. A voter of the fastest majority that has stopped delays reads until
/// the next tick only.
void core::state::widen_read_round() {
  auto& l = *leading();
  if (!std::exchange(l.reads.asks_nearest, false)) return;
  for (auto& [id, p] : l.peers) {
    if (is_voter(active(), id) && !p.is_near) send_heartbeat(id, p);
  }
}

/// A lost message costs a heartbeat period: every timed heartbeat repeats the round's number.
void core::state::confirm_reads() {
  auto& l = *leading();
  read_rounds& r = l.reads;
  if (r.asking.empty()) return;
  const std::uint64_t least = r.round - (planted(bug::read_round_reused) ? 1 : 0);
  const bool confirmed = has_quorum(active(), [&](node_id id) {
    const auto peer = l.peers.find(id);
    return id == options.self || (peer != l.peers.end() && peer->second.round >= least);
  });
  if (!confirmed) return;
  r.asks_nearest = false;
  for (auto& [id, p] : l.peers)
    p.is_near = p.round >= least;
  for (const std::uint64_t id : std::exchange(r.asking, {}))
    out.reads.push_back({id, r.index});
  start_read_round();
}

}  // namespace atomix::raft
