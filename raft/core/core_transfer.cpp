// SPDX-License-Identifier: Apache-2.0
// Thesis 3.10: a leader hands over to a member of its choice, which need not wait for a timeout.
#include "instrumentation/probe.hpp"
#include "raft/core/quorum.hpp"
#include "raft/core/state.hpp"

#include <utility>

namespace atomix::raft {

void core::state::on(const raft::transfer& in) {
  auto* l = leading();
  if (l == nullptr || l->transfer) return;
  const node_id to = in.to.is_none() ? best_successor() : in.to;
  if (to.is_none() || !can_take_over(to)) return;
  sometimes(probe::transfer_begins);
  l->transfer = handing_over{to, l->ticks, false, {}};
  continue_transfer();
}

/// Whether `node` is a voter that was heard recently, and is not about to be removed.
bool core::state::can_take_over(node_id node) const {
  const auto& l = *leading();
  const auto peer = l.peers.find(node);
  return peer != l.peers.end() && active().voters.contains(node)
         && l.ticks - peer->second.heard_tick <= 2 * std::uint64_t{options.heartbeat_ticks};
}

/// Returns the member with the most complete log among those that can take over.
node_id core::state::best_successor() const {
  node_id best;
  index_t match;
  for (const auto& [id, p] : leading()->peers) {
    if (!can_take_over(id)) continue;
    if (!best.is_none() && p.match() <= match) continue;
    best = id;
    match = p.match();
  }
  return best;
}

/// The successor needs all entries to get the vote of every voter.
void core::state::continue_transfer() {
  auto& l = *leading();
  if (!l.transfer || l.transfer->asked) return;
  const auto peer = l.peers.find(l.transfer->to);
  if (peer == l.peers.end()) return end_transfer();
  if (peer->second.match() < log.last().index) return;
  sometimes(probe::timeout_now_sent);
  l.transfer->asked = true;
  send(l.transfer->to, timeout_now{hard.term});
}

/// Ends a failed transfer. This node still leads, so the held proposals are appended now.
void core::state::end_transfer() {
  sometimes(probe::transfer_failed);
  auto& l = *leading();
  const auto ended = std::exchange(l.transfer, std::nullopt);
  l.may_hand_over = l.ticks + options.election_ticks;
  append_proposals(ended->held);
}

void core::state::receive(node_id /*from*/, const timeout_now& /*m*/) {
  const bool follows = std::holds_alternative<follower>(role);
  if (!follows || !votes()) return;
  sometimes(probe::leadership_taken_over);
  campaign(true);
}

}  // namespace atomix::raft
