// SPDX-License-Identifier: Apache-2.0
#include "actors/node/node.hpp"

#include "actors/node/node_comparison.hpp"
#include "actors/node/node_damage.hpp"
#include "actors/node/node_kinds.hpp"
#include "actors/node/node_members.hpp"
#include "actors/node/node_reads.hpp"
#include "actors/node/node_time_of_day.hpp"
#include "actors/node/node_transfer.hpp"
#include "actors/node/overdue_sessions.hpp"

#include "net/wire.pb.h"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/planted.hpp"
#include "raft/base/permanent_error.hpp"
#include "raft/core/message_check.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>
#include <vector>

namespace atomix::actors {
namespace {

// What a node sends to itself (its own vote) never touches the network.
void transmit(node_self self, std::vector<raft::outbound> messages) {
  auto& s = self->state;
  const auto is_own = [id = s.parts.options.self](const raft::outbound& m) {
    return m.to == id;
  };
  auto own = std::find_if(messages.begin(), messages.end(), is_own);
  while (own != messages.end()) {
    step(self, raft::received{own->to, std::move(own->body)});
    own = messages.erase(own);
    own = std::find_if(own, messages.end(), is_own);
  }
  if (!messages.empty()) self->send(s.actors.peers, outbox{std::move(messages)});
}

void report_room(node_self self, bool is_measured) {
  auto& s = self->state;
  const raft::status now = s.core->view();
  own_room::leadership leading;
  if (now.role == raft::role_name::leader) {
    leading.quota = quota_of(s.core->members());
    leading.has_backlog = s.core->term_at(s.parts.view->applied) != now.state.term;
  }
  if (s.room.update(leading) || is_measured)
    self->send(s.actors.gateway, s.room.report(s.members->peers.own().self));
}

void publish_leadership(node_self self) {
  auto& s = self->state;
  s.parts.view->raft = s.core->view();
  const raft::status& now = s.parts.view->raft;
  if (!s.told.update_leadership(now)) return;
  s.timing.leader_changed(now);
  s.comparison.start_over();
  s.reads.forget_all();
  report_room(self, false);
  // Tell the applier first: sessions that attach to a leader's gateway wait for what it applies.
  self->send(s.actors.applier, s.told.who_leads());
  self->send(s.actors.gateway, s.told.who_leads());
  if (s.parts.on_leadership) s.parts.on_leadership(s.parts.view->raft);
  if (s.requests.is_handing_over()) end_hand_over(self);
}

void flush(node_self self) {
  auto& s = self->state;
  auto out = std::exchange(s.gathered, {});
  check_mapped_entries(self, out.urgent);
  if (!out.committed.empty()) announce_commit(self, out.urgent);
  transmit(self, std::move(out.urgent));
  // Promises travel through the log writer even when there is nothing new to save: that is how they
  // queue behind earlier writes.
  if (!out.save.empty() || !out.after_save.empty()) {
    fault_point("node.save_ordered");
    if (planted(bug::ack_before_sync)) transmit(self, std::exchange(out.after_save, {}));
    const index_t last = out.save.entries.empty() ? index_t{} : out.save.entries.back().id.index;
    s.saves.push({std::move(out.after_save), self->clock().now(), last});
    self->send(s.actors.log_writer, save_order{std::move(out.save)});
  }
  // Leadership goes first: the gateway must not take an answer of this term for one of the last.
  publish_leadership(self);
  if (!out.committed.empty())
    self->send(s.actors.applier, committed_entries{std::move(out.committed)});
  if (!out.reads.empty()) pass_on_grants(self, std::move(out.reads));
  for (const auto& what : out.loads)
    self->send(s.actors.log_writer, load_order{what});
  if (!out.snapshot_from.is_none())
    self->send(s.actors.snapshots, snapshot_wanted{out.snapshot_from});
}

void use_snapshot(node_self self, snapshot_ready& ready) {
  auto& s = self->state;
  if (ready.state != nullptr) {
    flush(self);  // flush the effects that belong to the old log
    step(self, raft::snapshot_kept{ready.state->start()});
    const bool begins_anew = !s.gathered.save.begins_behind.is_none();
    flush(self);
    if (begins_anew) s.room.note_installed(ready.state->bytes());
    if (begins_anew || planted(bug::old_snapshot_installed))
      self->send(s.actors.applier, state_installed{std::move(ready.state)});
    // The snapshot is durable, so others may learn of the cluster.
    if (s.standing.finish_founding()) {
      s.saves.note_log();
      s.standing.look_again();
    }
  }
  if (ready.log_begins.index.is_none()) return;
  // From here on the core asks for nothing that may be gone.
  step(self, raft::snapshot_kept{{ready.log_begins, {}, {}, {}}});
  self->send(s.actors.log_writer, cut_order{ready.log_begins, ready.newest});
}

bool acknowledges_up_to(const std::vector<raft::outbound>& messages, index_t last) {
  return std::all_of(messages.begin(), messages.end(), [&](const raft::outbound& m) {
    const auto* reply = std::get_if<raft::append_reply>(&m.body);
    return reply != nullptr && reply->accepted && reply->index <= last;
  });
}

void on_saved(node_self self, const log_saved& done) {
  auto& s = self->state;
  fault_point("node.before_promise");
  s.slow_disk.on_saved();
  if (const auto* oldest = s.saves.oldest()) s.timing.saved(done.last.index, oldest->since);
  if (!done.last.index.is_none() && s.saves.note_log()) s.standing.look_again();
  for (std::size_t i = 0; i < done.orders; ++i)
    transmit(self, s.saves.pop());
  if (planted(bug::stale_save_vouches)) {
    const auto is_covered = [&done](const auto& m) {
      return acknowledges_up_to(m, done.last.index);
    };
    for (auto& messages : s.saves.take_messages(is_covered))
      transmit(self, std::move(messages));
  }
  fault_point("node.after_promise");
  step(self, raft::saved{done.last});
}

// An impossible message from a broken member must not crash this node.
void on_peer_messages(node_self self, peer_messages& in) {
  const auto& s = self->state;
  if (!in.to.is_none() && in.to != s.parts.options.self) return;  // addressed to its former id
  if (s.parts.on_admitted) return await_admission(self, in);
  for (auto& m : in.messages) {
    const absl::Status sound = raft::check_against(*s.core, m);
    if (!sound.ok() && s.parts.on_contradiction) s.parts.on_contradiction(in.from, sound);
    if (sound.ok()) step(self, raft::received{in.from, std::move(m)});
  }
  if (s.core->view().has_forgotten) begin_renewal(self);
}

void propose(node_self self, proposals& batch) {
  raft::propose in;
  in.proposals.reserve(batch.commands.size());
  for (auto& c : batch.commands)
    in.proposals.push_back({raft::entry_kind::command, std::move(c)});
  auto& s = self->state;
  const index_t before = s.core->view().last.index;
  step(self, std::move(in));
  const index_t last = s.core->view().last.index;
  if (last > before && batch.received != alarm::time_point{})
    s.timing.proposed(last, batch.commands.size(), batch.received);
}

void note_applied(node_self self, const applied_upto& a) {
  auto& s = self->state;
  s.parts.view->applied = a.index;
  s.timing.applied(a.index);
  if (s.room.holds_data()) report_room(self, false);
  s.comparison.note_change(a.changed);
  step(self, raft::applied{a.index, a.deadline});
  if (s.parts.mapped != nullptr) forget_mapped_entries(self);
  if (s.time_of_day.await(a.awaited_time_of_day)) write_time_of_day(self);
  if (a.overdue.empty()) return;
  proposals closings{closings_of(a.overdue, s.core->unapplied())};
  if (!closings.commands.empty()) propose(self, closings);
}

// Runs before the gateway learns who leads, so that no client sees a state with these sessions.
void close_old_sessions(node_self self) {
  auto& s = self->state;
  const raft::status now = s.core->view();
  if (now.role != raft::role_name::leader || planted(bug::restore_keeps_sessions)) return;
  if (s.restored.are_proposed_in(now.state.term)) return s.restored.on_commit(now);
  proposals closings{closings_of(s.restored.open(), {})};
  propose(self, closings);
  s.restored.on_proposed(s.core->view().last);
}

// Returns how many ticks may be counted at once. A node that was paused for longer does not know
// how long the others were silent, so it counts no more than this against them.
std::uint64_t ticks_per_wake(node_self self) {
  const auto& s = self->state;
  return std::min<std::uint64_t>(s.core->quiet_ticks(), s.parts.options.heartbeat_ticks - 1) + 1;
}

// The only voter elects itself at its first tick.
void give_ticks(node_self self, std::uint64_t count) {
  const auto& s = self->state;
  step(self, raft::tick{now_ms(self), waits_for_list(*s.members, *s.core) ? 0 : count});
}

void count_ticks(node_self self, alarm::time_point until) {
  auto& s = self->state;
  if (s.ticks.is_due(until)) give_ticks(self, s.ticks.take(until, ticks_per_wake(self)));
}

void set_alarm(node_self self) {
  auto& s = self->state;
  s.next_ticks.set<tick_due>(self, node_actor{self}, s.ticks.after(ticks_per_wake(self)));
}

void end_message(node_self self) {
  if (!self->state.restored.open().empty()) close_old_sessions(self);
  follow_members(self);
  self->state.this_turn.handled<turn_ends, node_actor>(self, [=] { flush(self); });
  set_alarm(self);
}

// Gives the core the current time before `act`; afterwards the node may sleep until the next tick
// that has an effect. Ticks count only up to the alarm that is due: if the actors are slow,
// messages of other members may still be unread.
template <class Act>
void after_ticks(node_self self, Act act) {
  const auto now = self->clock().now();
  self->state.timing.set_time(now);
  count_ticks(self, std::min(now, self->state.next_ticks.due()));
  // An entry with an earlier time would let a session end before its client expects it.
  if (now - self->state.ticks.tick() >= self->state.next_ticks.due())
    step(self, raft::tick{now_ms(self), 0});
  act();
  end_message(self);
}

void wake(node_self self, const tick_due& ring) {
  if (!self->state.next_ticks.rings(ring) || stop_if_outvoted(self)) return;
  self->state.timing.set_time(self->clock().now());
  count_ticks(self, self->clock().now());
  leave_slow_disk(self);
  request_comparison(self);
  tell_time_of_day(self);
  write_time_of_day(self);
  review_members(self);
  end_message(self);
}

void end_turn(node_self self) {
  self->state.this_turn.ended([=] { flush(self); });
}

void on_peer_down(node_self self, const peer_down& p) {
  auto& s = self->state;
  if (p.left) s.members->left(p.peer);
  if (p.left) s.standing.look_again();
  if (p.left) s.clocks.forget(p.peer);
  step(self, raft::peer_lost{p.peer});
}

node_view view_of_node(node_self self) {
  const node_state& s = self->state;
  const auto* const unsaved = s.saves.oldest();
  const auto since = unsaved == nullptr ? std::nullopt : std::optional{unsaved->since};
  node_view view{s.core->view(), s.core->peers(), s.timing.activity(since)};
  view.directory_is_gone = s.parts.view->directory_is_gone;
  view.differences = differences_of(s);
  view.distance = distance_of(self);
  view.queues.push_back({"follower_inflight_bytes", s.parts.options.inflight_bytes_max});
  for (const auto& [id, peer] : view.peers)
    view.queues.back().note(peer.inflight_bytes);
  if (view.status.role == raft::role_name::leader) {
    view.peers[view.status.self].match = s.core->durable();
    return view;
  }
  // Without their leader, the others need their connections to each other.
  for (const known_member& m : s.told.last_roster().members)
    view.peers[m.id].active = s.members->peers.is_connected(m.id);
  return view;
}

void share_room(node_self self, const member_room& own) {
  auto& s = self->state;
  s.room.note(own, quota_of(s.core->members()));
  report_room(self, true);
  wire::Room message;
  message.set_bytes(own.on_disk.bytes);
  message.set_may_grow(own.on_disk.may_grow);
  for (const node_id peer : s.members->peers.members_in(*s.core))
    send_to_peer(self, peer, net::frame_type::room, message);
}

void on_peer_frame(node_self self, const peer_said& in) {
  if (in.frame.type == net::frame_type::members) return on_members_told(self, in);
  if (in.frame.type == net::frame_type::clock) return on_clock(self, in);
  on_read_index(self, in);
}

void begin(node_self self, replica_refs& actors) {
  auto& s = self->state;
  s.actors = std::move(actors);
  give_ticks(self, 1);
}

}  // namespace

void step(node_self self, const raft::input& in) {
  auto& s = self->state;
  auto out = s.core->step(in);
  s.timing.stepped(in, out);
  if (s.requests.is_handing_over() && s.core->view().role == raft::role_name::leader)
    end_hand_over(self);
  if (s.parts.observer != nullptr) s.parts.observer->stepped(*s.core, in, out);
  // Nothing to do, as for most ticks of an idle node.
  if (out.empty() && !s.told.is_news(s.core->view())) return;
  raft::merge(s.gathered, std::move(out));
  s.this_turn.gather();
}

void send_to_peer(
    node_self self,
    node_id peer,
    net::frame_type type,
    const google::protobuf::MessageLite& message) {
  std::string frame;
  net::append_message_frame(frame, type, message);
  self->send(self->state.actors.peers, peer_frames{peer, std::move(frame)});
}

void fail(node_self self, const absl::Status& why) {
  self->state.gathered = {};  // nothing more is saved or sent
  auto on_failure = std::exchange(self->state.parts.on_failure, {});
  if (on_failure) on_failure(why);
  self->quit(caf::exit_reason::user_shutdown);
}

node_actor::behavior_type node(
    node_self self,
    const node_parts& parts,
    const std::shared_ptr<raft::recovered_state>& recovered) {
  self->state.parts = parts;
  self->state.timing = request_timer{parts.slow};
  self->state.ticks = {self->clock().now(), std::chrono::milliseconds{parts.options.tick_ms}};
  self->state.restored = old_sessions{std::exchange(self->state.parts.old_sessions, {})};
  if (!recovered->entries.empty() || !recovered->start.id.index.is_none()) {
    self->state.saves.note_log();
    self->state.room.await_measurement();
  }
  self->state.core.emplace(parts.options, std::move(*recovered));
  self->state.members.emplace(parts.members);
  parts.view->raft = self->state.core->view();
  if (parts.observer != nullptr) parts.observer->started(parts.view->raft);
  return {
      // CAF tries the handlers from the top, so the most frequent message comes first.
      [=](peer_messages& in) { after_ticks(self, [&] { on_peer_messages(self, in); }); },
      [=](const log_saved& done) { after_ticks(self, [&] { on_saved(self, done); }); },
      [=](const applied_upto& a) { after_ticks(self, [&] { note_applied(self, a); }); },
      [=](proposals& batch) { after_ticks(self, [&] { propose(self, batch); }); },
      [=](const tick_due& ring) { wake(self, ring); },
      [=](const turn_ends&) { after_ticks(self, [&] { end_turn(self); }); },
      [=](const read_request& r) { after_ticks(self, [&] { request_read(self, r.id); }); },
      [=](const peer_said& in) { after_ticks(self, [&] { on_peer_frame(self, in); }); },
      [=](replica_refs& actors) { after_ticks(self, [&] { begin(self, actors); }); },
      [=](log_loaded& in) { after_ticks(self, [&] { step(self, std::move(in.entries)); }); },
      [=](const log_failed& f) { fail(self, f.why); },
      [=](const repair_impossible& in) { on_repair_impossible(self, in); },
      [=](const peer_down& p) { after_ticks(self, [&] { on_peer_down(self, p); }); },
      [=](peer_greeted& p) { after_ticks(self, [&] { on_peer_hello(self, std::move(p)); }); },
      [=](const removal& order) { after_ticks(self, [&] { remove_member(self, order); }); },
      [=](const kind_change& order) { after_ticks(self, [&] { change_kind(self, order); }); },
      [=](const retirement& order) { after_ticks(self, [&] { retire(self, order); }); },
      [=](const expelled& e) { fail(self, permanent(absl::FailedPreconditionError(e.why))); },
      [=](const list_agrees&) { after_ticks(self, [&] { on_list_agrees(self); }); },
      [=](const refused_by_member& r) { after_ticks(self, [&] { on_refused(self, r); }); },
      [=](const number_renewed& now) { after_ticks(self, [&] { finish_renewal(self, now); }); },
      [=](const hand_over& order) { after_ticks(self, [&] { on_transfer(self, order); }); },
      [=](snapshot_ready& ready) { after_ticks(self, [&] { use_snapshot(self, ready); }); },
      [=](hashed_slice& own) { on_own_slice(self, std::move(own)); },
      [=](peer_hashes& in) { on_peer_hashes(self, std::move(in)); },
      [=](const features_wanted& in) { after_ticks(self, [&] { want_features(self, in); }); },
      [=](const quota_wanted& q) {
        after_ticks(self, [&] { self->state.members->wanted.want_quota(q.bytes); });
      },
      [=](const balance_wanted& in) { after_ticks(self, [&] { want_balance(self, in); }); },
      [=](const init_wanted& order) { after_ticks(self, [&] { want_init(self, order); }); },
      [=](const member_room& own) { share_room(self, own); },
      [=](const view_request&) {
        after_ticks(self, [] {});
        return view_of_node(self);
      },
  };
}

}  // namespace atomix::actors
