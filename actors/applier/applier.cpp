// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier.hpp"

#include "actors/applier/resource.hpp"
#include "actors/base/exceptions.hpp"
#include "actors/rules/peer_hello.hpp"

#include "resources/machine/state_hash.hpp"

#include "raft/base/check.hpp"
#include "raft/base/fault_point.hpp"
#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

void go_on(applier_self self);
void resume(applier_self self, const resume_session& r);

/// A reply or event and where it belongs in the log.
template <class Item>
struct placed {
  std::uint64_t resource = 0;
  Item item;
};

template <class Item, class Member>
std::vector<placed<Item>> in_log_order(applier_self self, run_in_flight& run, Member member) {
  std::vector<placed<Item>> all;
  for (auto& [number, results] : run.results) {
    for (auto& item : results.*member)
      all.push_back({number, std::move(item)});
  }
  const auto key = [id = self->state.self_id](const auto& one) {
    // Planted: the order of a hash table, another one on each machine.
    if (planted(bug::unordered_apply))
      return std::pair{index_t{}, (one.resource * id.value()) >> 7U};
    return std::pair{one.item.index, one.resource};
  };
  if (run.results.size() < 2) return all;
  // Stable: what one entry published on one resource stays in its order.
  std::stable_sort(
      all.begin(), all.end(), [&](const auto& a, const auto& b) { return key(a) < key(b); });
  return all;
}

resources::cached_reply cached(resources::task_reply& r) {
  return {r.sequence, r.index, r.code, std::move(r.error), std::move(r.result)};
}

// It applies what its log held at the start.
bool is_replaying(const applier_state& s) {
  return s.reached.id < s.last_at_start;
}

void complete_replies(applier_self self, run_in_flight& run) {
  auto& s = self->state;
  // Nobody waits here: a client that misses a reply proposes its command again.
  if (!s.leads || is_replaying(s)) {
    for (auto& [number, results] : run.results) {
      for (auto& r : results.replies)
        s.sessions.complete(r.session, cached(r));
    }
    return;
  }
  auto all = in_log_order<resources::task_reply>(self, run, &resources::batch_results::replies);
  run.output.replies.reserve(run.output.replies.size() + all.size());
  for (auto& [number, r] : all) {
    run.output.replies.push_back({r.session, cached(r)});
    s.sessions.complete(r.session, run.output.replies.back().reply);
  }
}

void publish_events(applier_self self, run_in_flight& run) {
  auto& s = self->state;
  auto all = in_log_order<resources::task_event>(self, run, &resources::batch_results::events);
  for (auto& [number, e] : all) {
    const auto slot = s.slots.find(number);
    if (slot == s.slots.end()) continue;
    if (!s.sessions.publish(e.to, e.index, slot->second.name, std::move(e.event))) continue;
    if (!s.leads) continue;
    if (const auto* fresh = s.sessions.last_event(e.to))
      run.output.events.push_back({e.to, *fresh});
  }
}

// While a run is under way, or the state is being encoded or loaded, queries wait.
void answer_waiting(applier_self self) {
  if (self->state.run || self->state.is_paused) return;
  for (auto& orders : std::exchange(self->state.queries, {}))
    answer_queries(self, orders);
}

// Whatever was deleted was busy with that.
void forget_dropped(applier_state& s, const run_in_flight& run) {
  for (const std::uint64_t number : run.busy) {
    const auto slot = s.slots.find(number);
    if (slot->second.dropped_at.is_none()) continue;
    note_state(s, slot->second, std::nullopt, 0);
    s.slots.erase(slot);
  }
}

// All members can read them, as far as the log was applied.
bool snapshots_are_on(const applier_state& s) {
  return s.features && s.features->contains(feature_snapshots);
}

// Of the log, if a snapshot is due.
void tell_of_growth(applier_self self) {
  auto& s = self->state;
  auto& next = s.next_snapshot;
  if (!snapshots_are_on(s) || next.due_at == 0 || s.bytes_applied < next.due_at) return;
  if (is_replaying(s)) return;  // a member that starts gets ready first
  next.due_at = s.bytes_applied + next.reminder;
  self->send(s.actors.snapshots, snapshot_due{s.applied, s.bytes_applied, s.leads});
}

void finish_run(applier_self self) {
  auto& s = self->state;
  auto run = std::move(*s.run);
  s.run.reset();
  fault_point("applier.run_ended");
  complete_replies(self, run);
  publish_events(self, run);
  forget_dropped(s, run);
  ATOMIX_CHECK(
      s.directory.users() <= s.sessions.size(),
      "nothing is kept of what sessions used that are gone");
  s.applied = run.clock.back().index;
  // Who is behind may not know yet that they have been acknowledged.
  if (s.backlog.empty()) run.output.overflowed = s.sessions.overflowed();
  run.output.awaited = s.sessions.take_half_full();
  if (s.world.observer != nullptr) s.world.observer->applied(s.self_id, state_now(s));
  publish_access(self);  // a rule is in force before its command is answered
  if (s.leads) self->send(s.actors.gateway, std::move(run.output));
  self->send(
      s.actors.node,
      applied_upto{
          s.applied, next_deadline(s), s.leads ? s.sessions.overdue() : std::vector<session_id>{}});
  tell_of_growth(self);
  go_on(self);
}

using shared_clock = std::shared_ptr<const std::vector<resources::clock_mark>>;

// Time ends for a deleted resource with the entry that deleted it, on every replica alike.
shared_clock clock_of(const resource_slot& slot, const shared_clock& all) {
  if (slot.dropped_at.is_none()) return all;
  auto mine = *all;
  std::erase_if(mine, [&](const auto& mark) { return mark.index > slot.dropped_at; });
  return std::make_shared<const std::vector<resources::clock_mark>>(std::move(mine));
}

void dispatch(applier_self self) {
  auto& s = self->state;
  for (const auto& [deadline, number] : s.deadlines) {
    if (deadline > s.run->clock.back().time) break;
    s.run->busy.insert(number);
  }
  capture_before_run(self);
  if (s.is_paused) return;
  if (s.run->busy.empty()) return finish_run(self);
  const auto all = std::make_shared<const std::vector<resources::clock_mark>>(s.run->clock);
  s.run->awaited = s.run->busy.size();
  for (const std::uint64_t number : s.run->busy) {
    resource_slot& slot = s.slots.at(number);
    self->send(slot.actor, resource_work{{clock_of(slot, all), std::exchange(slot.tasks, {})}});
  }
}

// Who starts has much to apply: in parts the memory for one is used again for the next.
std::vector<raft::entry> take_backlog(applier_state& s) {
  constexpr std::size_t run_max = 16'384;
  const auto end =
      s.backlog.begin() + static_cast<std::ptrdiff_t>(std::min(run_max, s.backlog.size()));
  std::vector<raft::entry> entries{
      std::make_move_iterator(s.backlog.begin()), std::make_move_iterator(end)};
  s.backlog.erase(s.backlog.begin(), end);
  return entries;
}

void start_run(applier_self self) {
  auto& s = self->state;
  if (s.run || s.is_paused || s.backlog.empty()) return;
  const auto entries = take_backlog(s);
  if (entries.size() > 1) sometimes(probe::entries_applied_together);
  s.run.emplace();
  plan(self, entries, *s.run);
  dispatch(self);
}

// Between two runs.
void go_on(applier_self self) {
  auto& s = self->state;
  if (s.run || s.is_paused) return;
  if (s.to_install) return install(self);
  for (const resume_session& r : std::exchange(s.resumes, {}))
    resume(self, r);
  const bool is_wanted = s.state_wanted && *s.state_wanted <= s.applied;
  if (is_wanted && snapshots_are_on(s)) begin_capture(self);
  if (s.capture && s.capture->is_slice_due && !s.is_paused) capture_slice(self);
  answer_waiting(self);
  start_run(self);
}

void on_results(applier_self self, resource_results& in) {
  auto& s = self->state;
  auto& slot = s.slots.at(in.resource);
  note_state(
      s, slot, in.results.next_deadline, resources::share_of_hash(in.resource, in.state_hash));
  s.run->results.emplace_back(in.resource, std::move(in.results));
  if (--s.run->awaited == 0) finish_run(self);
}

void resume(applier_self self, const resume_session& r) {
  auto& s = self->state;
  // Its events may be in the snapshot.
  if (s.to_install || s.is_paused) return s.resumes.push_back(r);
  applied_output out;
  out.resumed.push_back({r.session, s.sessions.timeout_ms(r.session)});
  for (auto& e : s.sessions.events_after(r.session, r.events_seen))
    out.events.push_back({r.session, std::move(e)});
  if (!out.events.empty()) sometimes(probe::events_sent_again);
  self->send(s.actors.gateway, std::move(out));
}

// Also those that would wait for ever: for an index that the log will never reach, say.
void forget_queries(applier_self self, net::connection_id connection) {
  auto& waiting = self->state.queries;
  for (auto& orders : waiting)
    std::erase_if(orders.queries, [&](const auto& q) { return q.connection == connection; });
  std::erase_if(waiting, [](const auto& orders) { return orders.queries.empty(); });
}

void on_loaded(applier_self self, const load_done& in) {
  if (!in.state.ok()) return self->send(self->state.actors.node, log_failed{in.state.status()});
  self->state.is_paused = false;
  take_over(self, **in.state);
  go_on(self);
}

void on_encoded(applier_self self, part_encoded& in) {
  auto& s = self->state;
  s.is_paused = false;
  if (!in.label.empty())
    s.capture->parts.add(std::move(in.label), resources::sliced_state{std::move(in.state)});
  if (s.run) return dispatch(self);
  go_on(self);
}

void add_entries(applier_self self, committed_entries& in) {
  auto& backlog = self->state.backlog;
  if (!backlog.empty()) sometimes(probe::applier_behind);
  std::move(in.entries.begin(), in.entries.end(), std::back_inserter(backlog));
  start_run(self);
}

}  // namespace

log_time next_deadline(const applier_state& s) {
  std::optional<log_time> first = s.sessions.next_deadline();
  if (!s.deadlines.empty() && (!first || s.deadlines.begin()->first < *first))
    first = s.deadlines.begin()->first;
  return first.value_or(log_time{});
}

applied_state state_now(const applier_state& s) {
  applied_state now{s.applied, s.sessions.state_hash(), s.hash_of_resources, s.sessions.size()};
  now.hash = (now.hash ^ now.resources) * 0x100000001b3ULL;
  return now;
}

void note_state(
    applier_state& s,
    resource_slot& slot,
    std::optional<log_time> deadline,
    std::uint64_t hash_share) {
  if (slot.deadline) s.deadlines.erase({*slot.deadline, slot.number});
  if (deadline) s.deadlines.emplace(*deadline, slot.number);
  s.hash_of_resources += hash_share - slot.hash_share;
  slot.deadline = deadline;
  slot.hash_share = hash_share;
}

resource_slot& open_slot(
    applier_self self,
    resources::resource_number number,
    std::shared_ptr<resources::machine_host> host) {
  auto& s = self->state;
  auto& slot = s.slots[number];
  slot.number = number;
  slot.name = s.directory.at(number).name;
  slot.host = host;
  slot.last_capture = s.captures;
  slot.actor = self->spawn(
      resource,
      resource_parts{number, applier_actor{self}, s.actors.gateway, s.world.observer != nullptr},
      std::move(host));
  report_exceptions(slot.actor, s.world.on_exception);
  return slot;
}

applier_actor::behavior_type applier(
    applier_self self, const world& world, const applier_parts& parts) {
  self->state.world = world;
  self->state.self_id = parts.id;
  self->state.registry = parts.registry;
  self->state.slice_bytes = parts.slice_bytes;
  self->state.has_tls = parts.has_tls;
  self->state.last_at_start = parts.last_at_start;
  self->state.sessions = resources::session_table{parts.limits};
  self->state.begins_with = parts.begins_with;
  return {
      [=](committed_entries& in) { add_entries(self, in); },
      [=](resource_results& in) { on_results(self, in); },
      [=](query_orders& orders) {
        self->state.queries.push_back(std::move(orders));
        answer_waiting(self);
      },
      [=](replica_refs& actors) {
        self->state.actors = std::move(actors);
        if (const auto from = std::exchange(self->state.begins_with, {})) take_over(self, *from);
        go_on(self);
      },
      [=](const asker_gone& a) { forget_queries(self, a.connection); },
      [=](const resume_session& r) { resume(self, r); },
      [=](const leadership& now) {
        self->state.leads = now.leader == self->state.self_id;
        self->state.queries.clear();  // all clients ask again
      },
      [=](const number_renewed& now) { self->state.self_id = now.self; },
      [=](const snapshot_plan& next) { self->state.next_snapshot = next; },
      [=](const encode_state& order) {
        if (!self->state.capture) self->state.state_wanted = order.at_least;
        go_on(self);
      },
      [=](const slice_due&) {
        if (self->state.capture) self->state.capture->is_slice_due = true;
        go_on(self);
      },
      [=](part_encoded& in) { on_encoded(self, in); },
      [=](state_installed& in) {
        self->state.to_install = std::move(in.state);
        self->state.backlog.clear();
        go_on(self);
      },
      [=](const load_done& in) { on_loaded(self, in); },
      [=](const view_request& wanted) { return view_of(self->state, wanted); },
  };
}

}  // namespace atomix::actors
