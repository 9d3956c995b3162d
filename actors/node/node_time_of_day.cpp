// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_time_of_day.hpp"

#include "resources/session.pb.h"

#include <chrono>
#include <utility>

namespace atomix::actors {

void write_time_of_day(node_self self) {
  auto& s = self->state;
  if (!s.awaited_time_of_day || !s.parts.time_of_day_ms || s.handing_over) return;
  const raft::status now = s.core->view();
  if (now.role != raft::role_name::leader) return;
  // One entry at a time, and one in a tick, however often tasks repeat.
  const raft::entry_id last = s.time_of_day_written;
  if (last.term == now.state.term && s.parts.view->applied < last.index) return;
  if (self->clock().now() < s.next_time_of_day) return;
  const std::uint64_t ms = s.parts.time_of_day_ms();
  if (ms < *s.awaited_time_of_day) return;
  log::Entry entry;
  entry.mutable_time_of_day()->set_ms(ms);
  raft::propose in;
  in.proposals.push_back({raft::entry_kind::command, shared_bytes{entry.SerializeAsString()}});
  step(self, std::move(in));
  s.time_of_day_written = s.core->view().last;
  s.next_time_of_day = self->clock().now() + std::chrono::milliseconds{s.parts.options.tick_ms};
}

}  // namespace atomix::actors
