// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node_time_of_day.hpp"

#include "actors/base/parse.hpp"

#include "net/wire.pb.h"
#include "resources/session.pb.h"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <set>
#include <utility>

namespace atomix::actors {
namespace {

std::optional<std::uint64_t> time_of_majority(node_self self) {
  const auto& s = self->state;
  const std::uint64_t own_ms = s.parts.time_of_day_ms();
  const node_id own = s.parts.options.self;
  const raft::configuration& c = s.core->members();
  const auto reached = s.clocks.reached_by_majority({c.voters, own}, own_ms, now_ms(self));
  if (c.outgoing.empty()) return reached;
  return std::min(reached, s.clocks.reached_by_majority({c.outgoing, own}, own_ms, now_ms(self)));
}

void warn_of_own_clock(node_self self) {
  auto& s = self->state;
  const std::int64_t ahead_ms = distance_of(self).clock_ahead_ms.value_or(0);
  const bool is_wrong = std::abs(ahead_ms) > distance_status::clock_error_ms_max;
  if (!s.clocks.note_wrong(is_wrong)) return;
  if (!is_wrong)
    return s.parts.log(severity::info, "the clock agrees with the other voters again.");
  s.parts.log(
      severity::warning,
      absl::Substitute(
          "the clock is $0$1 the other voters. Tasks follow the majority. Check the time of day "
          "here.",
          std::abs(ahead_ms) / 1000,
          ahead_ms > 0 ? " s ahead of" : " s behind"));
}

}  // namespace

void write_time_of_day(node_self self) {
  auto& s = self->state;
  if (!s.time_of_day.awaited() || !s.parts.time_of_day_ms || s.requests.is_handing_over()) return;
  const raft::status now = s.core->view();
  if (now.role != raft::role_name::leader) return;
  if (!s.time_of_day.may_write(now.state.term, s.parts.view->applied, self->clock().now())) return;
  const std::optional<std::uint64_t> ms = time_of_majority(self);
  if (ms < s.time_of_day.awaited()) return;
  log::Entry entry;
  entry.mutable_time_of_day()->set_ms(*ms);
  raft::propose in;
  in.proposals.push_back({raft::entry_kind::command, shared_bytes{entry.SerializeAsString()}});
  step(self, std::move(in));
  s.time_of_day.on_written(s.core->view().last, self->clock().now() + s.ticks.tick());
}

void tell_time_of_day(node_self self) {
  auto& s = self->state;
  if (!s.parts.time_of_day_ms || !s.clocks.may_tell(now_ms(self))) return;
  for (const node_id peer : s.members->peers.members_in(*s.core)) {
    const auto due = s.clocks.take_due(peer, s.parts.time_of_day_ms(), now_ms(self));
    if (!due) continue;
    wire::Clock message;
    message.set_time_of_day_ms(due->time_of_day_ms);
    message.set_sent_ms(due->sent_ms);
    if (due->echo_ms) message.set_echo_ms(*due->echo_ms);
    send_to_peer(self, peer, net::frame_type::clock, message);
  }
  warn_of_own_clock(self);
}

void on_clock(node_self self, const peer_said& in) {
  const auto said = parse<wire::Clock>(in.frame);
  if (!said) return;
  member_clocks::reading reading{said->time_of_day_ms(), said->sent_ms()};
  if (said->has_echo_ms()) reading.echo_ms = said->echo_ms();
  self->state.clocks.on_reading(in.from, reading, now_ms(self));
}

distance_status distance_of(node_self self) {
  const auto& s = self->state;
  const std::set<node_id>& voters = s.core->members().voters;
  distance_status found{
      s.clocks.round_trip_to_majority(voters),
      s.parts.options.election_ticks * s.parts.options.tick_ms};
  found.leader_round_trip_ms = s.clocks.round_trip_to(s.core->view().leader);
  if (s.parts.time_of_day_ms)
    found.clock_ahead_ms = s.clocks.own_offset(voters, s.parts.time_of_day_ms(), now_ms(self));
  return found;
}

}  // namespace atomix::actors
