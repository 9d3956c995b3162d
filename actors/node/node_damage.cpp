// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_damage.hpp"

#include "actors/node/node_transfer.hpp"
#include "actors/rules/cluster_note.hpp"

#include "raft/storage/damage.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::actors {
namespace {

bool are_others_a_majority(const node_state& s) {
  const raft::configuration& c = s.core->members();
  const auto is_there = [&s](node_id id) {
    return id == s.parts.options.self || s.members->peers.is_connected(id);
  };
  return !c.cluster.empty() && c.voters.size() >= voters_to_rejoin && s.core->is_settled()
         && c.successors.empty() && !s.core->view().leader.is_none()
         && std::ranges::all_of(c.voters, is_there);
}

// A member that lags may need the damaged entries, and may itself keep this one from being
// repaired. The choice turns with the term, because other voters may be damaged too.
void hand_over_if_log_is_needed(node_self self) {
  const auto& s = self->state;
  bool is_needed = false;
  std::vector<node_id> others;
  for (const auto& [id, peer] : s.core->peers()) {
    const bool needs_disk = peer.match.next() < s.core->first_cached();
    is_needed = is_needed || (peer.active && needs_disk);
    if (peer.active && !needs_disk && s.core->members().voters.contains(id)) others.push_back(id);
  }
  if (!is_needed || others.empty()) return;
  on_transfer(
      self,
      {others[s.core->view().state.term.value() % others.size()], [](const absl::Status&) {}});
}

}  // namespace

void check_mapped_entries(node_self self, std::vector<raft::outbound>& messages) {
  const auto& s = self->state;
  if (s.parts.mapped == nullptr) return;
  std::erase_if(messages, [&](raft::outbound& m) {
    auto* const append = std::get_if<raft::append_request>(&m.body);
    if (append == nullptr || append->entries.empty()) return false;
    if (!s.parts.mapped->reaches(append->entries.front().id.index)) return false;
    std::size_t intact = 0;
    const absl::Status copied = s.parts.mapped->copy(append->entries, intact);
    if (copied.ok()) return false;
    // No snapshot can cover an entry that this member has not applied.
    if (append->entries[intact].id.index > s.parts.view->applied) {
      self->send(node_actor{self}, log_failed{raft::damaged(raft::cause_of_damage(copied))});
    } else {
      self->send(s.actors.snapshots, damage_found{copied});
    }
    return true;
  });
}

void forget_mapped_entries(node_self self) {
  auto& s = self->state;
  // Appends that are gathered may hold entries that have left the core's cache.
  check_mapped_entries(self, s.gathered.urgent);
  const index_t unused = std::min(s.core->first_cached(), s.parts.view->applied);
  s.parts.mapped->forget_before(unused);
  if (!s.parts.mapped->reaches(unused)) s.parts.mapped = nullptr;
}

void on_repair_impossible(node_self self, const repair_impossible& in) {
  auto& s = self->state;
  if (are_others_a_majority(s)) return fail(self, raft::damaged(raft::cause_of_damage(in.why)));
  s.parts.view->damage->change_plan(
      s.parts.log,
      "This member takes no snapshots, so only the other members can replace the damaged file. "
      "That "
      "needs three voters that all run. Do not restart it meanwhile.");
  hand_over_if_log_is_needed(self);
}

void await_admission(node_self self, const peer_messages& in) {
  auto& s = self->state;
  // A leader writes to a new member only when the entry that adds it is committed.
  const auto is_of_leader = [](const raft::message& m) {
    return std::holds_alternative<raft::heartbeat>(m)
           || std::holds_alternative<raft::append_request>(m);
  };
  if (std::ranges::any_of(in.messages, is_of_leader)) s.parts.on_admitted();
}

void note_cluster(node_self self) {
  auto& s = self->state;
  const raft::configuration& c = s.core->members();
  if (c.cluster.empty() || !s.core->is_member() || !s.core->is_settled()) return;
  if (s.parts.is_rejoining && !c.successors.contains(s.parts.options.self)) {
    s.parts.is_rejoining = false;
    s.parts.view->damage->repaired_all(
        s.parts.log, "This member has got the data from the others, and is a full member again.");
  }
  note_values now = cluster_note::of(c, s.members->peers.own(), s.parts.cluster_name).values();
  if (now == s.parts.cluster_noted) return;
  s.parts.cluster_noted = now;
  // If this fails, the scrubber writes it.
  s.parts.notes.write_later(*s.parts.disk, note::cluster, std::move(now), [](const auto&) {});
}

}  // namespace atomix::actors
