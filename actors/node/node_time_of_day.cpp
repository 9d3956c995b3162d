// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_time_of_day.hpp"

#include "resources/session.pb.h"

#include <chrono>
#include <utility>

namespace atomix::actors {

void write_time_of_day(node_self self) {
  auto& s = self->state;
  if (!s.time_of_day.awaited() || !s.parts.time_of_day_ms || s.requests.is_handing_over()) return;
  const raft::status now = s.core->view();
  if (now.role != raft::role_name::leader) return;
  if (!s.time_of_day.may_write(now.state.term, s.parts.view->applied, self->clock().now())) return;
  const std::uint64_t ms = s.parts.time_of_day_ms();
  if (ms < *s.time_of_day.awaited()) return;
  log::Entry entry;
  entry.mutable_time_of_day()->set_ms(ms);
  raft::propose in;
  in.proposals.push_back({raft::entry_kind::command, shared_bytes{entry.SerializeAsString()}});
  step(self, std::move(in));
  s.time_of_day.on_written(s.core->view().last, self->clock().now() + s.ticks.tick());
}

}  // namespace atomix::actors
