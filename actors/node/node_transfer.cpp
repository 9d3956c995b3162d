// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_transfer.hpp"

#include "actors/base/former_leader.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

absl::Status start_hand_over(node_self self, node_id to) {
  auto& s = self->state;
  const raft::status now = s.core->view();
  const auto name = [&](node_id id) {
    return s.parts.name_of(id);
  };
  if (now.role != raft::role_name::leader) return refusal_by_follower(name(now.self));
  // A leader that is removed has chosen a successor by itself.
  const bool goes_to_another = !to.is_none() && !now.successor.is_none() && now.successor != to;
  if (s.requests.is_handing_over() || goes_to_another)
    return absl::FailedPreconditionError("leadership is being handed over already");
  if (s.core->members().spares.contains(to))
    return absl::FailedPreconditionError(name(to) + " cannot lead: it is not an active member");
  step(self, raft::transfer{planted(bug::transfer_ignores_name) ? node_id{} : to});
  if (!s.core->view().successor.is_none()) return absl::OkStatus();
  return absl::UnavailableError(
      to.is_none() ? "no other member can take over: none is connected"
                   : absl::StrCat(name(to), " cannot take over: it is not connected"));
}

}  // namespace

void on_transfer(node_self self, const hand_over& order) {
  auto& s = self->state;
  if (order.to == s.parts.options.self && s.core->view().role == raft::role_name::leader)
    return order.done(absl::OkStatus());
  if (const absl::Status started = start_hand_over(self, order.to); !started.ok())
    return order.done(started);
  s.requests.begin_hand_over(order);
}

void end_hand_over(node_self self) {
  auto& s = self->state;
  const raft::status now = s.core->view();
  const bool leads = now.role == raft::role_name::leader;
  if (leads ? !now.successor.is_none() : now.leader.is_none()) return;
  const node_id wanted = s.requests.wanted_leader();
  if (!leads && !wanted.is_none() && wanted != now.leader) {
    return s.requests.end_hand_over(
        absl::AbortedError(
            absl::StrCat(
                s.parts.name_of(now.leader),
                " has won the election, not ",
                s.parts.name_of(wanted))));
  }
  if (!leads) return s.requests.end_hand_over(absl::OkStatus());
  s.requests.end_hand_over(
      absl::DeadlineExceededError(
          absl::Substitute(
              "no other member took over within an election timeout; $0 still leads",
              s.parts.name_of(now.self))));
}

// The others can commit without this leader's disk, but whoever leads next should have one that
// works. If all disks are slow, an election only adds an outage.
void leave_slow_disk(node_self self) {
  auto& s = self->state;
  const save_queue::save* oldest = s.saves.oldest_with_entries();
  if (oldest == nullptr) return;
  const auto now = self->clock().now();
  const std::chrono::milliseconds timeout{s.parts.options.election_ticks * s.parts.options.tick_ms};
  if (!s.slow_disk.look(now, *oldest, timeout, s.core->peers()) || s.requests.is_handing_over())
    return;
  const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(now - oldest->since);
  const auto faster =
      planted(bug::no_election_backoff) ? std::vector<node_id>(1) : s.slow_disk.faster();
  const auto takes_over = [self](node_id to) {
    return start_hand_over(self, to).ok();
  };
  if (std::none_of(faster.begin(), faster.end(), takes_over)) return;
  s.slow_disk.pause_until(now + 4 * timeout);
  sometimes(probe::slow_disk_hands_over);
  s.parts.log(
      severity::warning,
      absl::StrCat(
          "the disk has not answered for ", waited.count(), " ms: leadership is handed over."));
}

}  // namespace atomix::actors
