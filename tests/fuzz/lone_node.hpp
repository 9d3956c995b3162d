// SPDX-License-Identifier: Apache-2.0
/// \file A node that commits at once whatever is proposed, as if there were no others and no disk.
#pragma once

#include "actors/messages/interfaces.hpp"

#include <utility>
#include <vector>

namespace atomix::fuzz {

struct lone_node_state {
  actors::replica_refs others;
  index_t last;
};

using lone_node_self = actors::node_actor::stateful_pointer<lone_node_state>;

inline void commit(
    lone_node_self self, std::vector<shared_bytes> commands, std::uint64_t pause_ms) {
  std::vector<raft::entry> entries;
  for (shared_bytes& each : commands) {
    self->state.last = self->state.last.next();
    entries.push_back(
        {{term_t{1}, self->state.last},
         raft::entry_kind::command,
         log_time{self->state.last.value() * pause_ms},
         std::move(each)});
  }
  self->send(self->state.others.applier, actors::committed_entries{std::move(entries)});
}

/// `pause_ms` passes between two entries.
inline actors::node_actor::behavior_type lone_node(lone_node_self self, std::uint64_t pause_ms) {
  return {
      [=](const actors::replica_refs& others) { self->state.others = others; },
      [](const actors::peer_messages&) {},
      [=](actors::proposals& p) { commit(self, std::move(p.commands), pause_ms); },
      [=](const actors::read_request& r) {
        self->send(
            self->state.others.gateway,
            actors::read_granted{{raft::read_grant{r.id, self->state.last}}});
      },
      [](const actors::log_saved&) {},
      [](const actors::log_loaded&) {},
      [](const actors::log_failed&) {},
      [](const actors::applied_upto&) {},
      [](const actors::peer_down&) {},
      [](const actors::peer_greeted&) {},
      [](const actors::expelled&) {},
      [](const actors::list_agrees&) {},
      [](const actors::refused_by_member&) {},
      [](const actors::number_renewed&) {},
      [](const actors::removal&) {},
      [](const actors::hand_over& order) { order.done(absl::OkStatus()); },
      [](const actors::snapshot_ready&) {},
      [](const actors::features_wanted&) {},
      [](const actors::quota_wanted&) {},
      [](const actors::balance_wanted&) {},
      [](const actors::init_wanted&) {},
      [](const actors::kind_change&) {},
      [](const actors::retirement&) {},
      [](const actors::peer_said&) {},
      [](const actors::member_room&) {},
      [](const actors::hashed_slice&) {},
      [](const actors::peer_hashes&) {},
      [](const actors::repair_impossible&) {},
      [](const actors::tick_due&) {},
      [](const actors::turn_ends&) {},
      [](const actors::view_request&) { return actors::node_view{}; },
  };
}

}  // namespace atomix::fuzz
