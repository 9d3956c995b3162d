// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier.hpp"

#include "actors/applier/applier_queries.hpp"
#include "actors/applier/applier_view.hpp"
#include "actors/applier/free_memory.hpp"
#include "actors/applier/resource.hpp"
#include "actors/applier/slice_hashing.hpp"
#include "actors/base/alarm.hpp"
#include "actors/base/exceptions.hpp"
#include "actors/base/on_disk.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/access/machine.hpp"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::actors {
namespace {

void proceed(applier_self self);

const resource_actor& actor_of(applier_self self, resource_number number) {
  auto& s = self->state;
  resource_actor& actor = s.resource_actors[number];
  if (actor) return actor;
  const resource_parts parts{
      number, applier_actor{self}, s.world.observer, s.log.name_of(number), s.world.disk};
  actor = self->spawn(resource, parts, s.log.table().slots().at(number).host);
  report_exceptions(actor, s.world.on_exception);
  return actor;
}

bool run_uses_thread(const applier_state& s) {
  return s.world.disk != nullptr && (s.has_machine_thread || s.log.run_may_be_slow());
}

// Drops all resource actors if there are too many. A resource that is still in use gets a new actor
// with its next task.
void retire_resource_actors(applier_state& s) {
  if (s.resource_actors.size() <= s.resource_actors_max) return;
  for (const auto& [number, actor] : std::exchange(s.resource_actors, {}))
    s.log.make_dormant(number);
}

// Sends the access rules to peers and gateway, if the rules or the term have changed.
void publish_access(applier_self self) {
  auto& s = self->state;
  const auto number = s.log.directory().find(resources::access::system_name);
  if (!number && !s.has_tls) return;
  const auto* const rules =
      number ? resources::access::machine_in(*s.log.table().slots().at(*number).host) : nullptr;
  // During a replay the rules may be missing, although access control is on.
  const term_t term = s.log.has_caught_up(s.role) ? s.log.reached().id.term : term_t{};
  const bool is_in_log_order = s.log.rules().is_active();
  const std::tuple now{term, rules == nullptr ? index_t{} : rules->changed(), is_in_log_order};
  if (std::exchange(s.published_access, now) == now) return;
  access_guard guard;
  guard.term = term;
  guard.checks_events = !is_in_log_order;
  if (rules != nullptr) guard.rules = rules->current();
  self->send(s.actors.peers, guard);
  if (s.role.leads && guard.rules.are_on()) {
    for (const auto& [token, session] : s.log.sessions().by_token())
      guard.owners.emplace(session, session_token::parse(token).principal);
  }
  self->send(s.actors.gateway, std::move(guard));
}

void report_if_snapshot_due(applier_self self) {
  auto& s = self->state;
  auto& next = s.next_snapshot;
  if (!s.log.snapshots_are_on() || next.due_at == 0 || s.log.bytes_applied() < next.due_at) return;
  if (s.log.is_replaying()) return;  // a snapshot would delay the start
  next.due_at = s.log.bytes_applied() + next.reminder;
  self->send(
      s.actors.snapshots, snapshot_due{s.log.applied(), s.log.bytes_applied(), s.role.leads});
}

void perform(applier_self self, capture_step step) {
  auto& s = self->state;
  if (step.encode) {
    sometimes(probe::snapshot_pauses_applier);
    s.phase.begin_encoding();
    on_disk(*s.world.disk, disk_lane::snapshots, applier_actor{self}, std::move(step.encode));
  }
  // The request goes through the disk worker, so that the event loop serves its sockets between two
  // slices.
  if (step.wants_slice)
    on_disk(*s.world.disk, disk_lane::snapshots, applier_actor{self}, [] { return slice_due{}; });
  if (step.result) self->send(s.actors.snapshots, state_encoded{std::move(step.result)});
}

void show_state(const applier_state& s) {
  if (s.world.observer == nullptr) return;
  std::vector<applied_resource> all;
  all.reserve(s.log.table().slots().size());
  for (const auto& [number, slot] : s.log.table().slots())
    all.push_back({number, slot.hash_share, s.log.name_of(number), slot.host.get()});
  s.world.observer->applied_to(s.role.self, s.log.summary(), all);
}

// Returns the earliest log time that a session, timer or query waits for; none if none waits.
log_time next_wanted_time(const applier_state& s) {
  const log_time deadline = s.log.next_deadline();
  const log_time now = s.log.reached().time;
  if (s.wanted_time <= now) return deadline;
  // A deadline that has passed causes no entry.
  return deadline <= now ? s.wanted_time : std::min(deadline, s.wanted_time);
}

void finish_run(applier_self self) {
  auto& s = self->state;
  s.phase.end_run();
  fault_point("applier.run_ended");
  finished_run done = s.log.finish_run(s.role);
  for (const resource_number number : done.deleted)
    s.resource_actors.erase(number);
  retire_resource_actors(s);
  report_failures(s, done.failures);
  if (done.slice) self->send(s.actors.node, *std::move(done.slice));
  show_state(s);
  publish_access(self);  // a rule is in force before its command is answered
  if (s.role.leads) self->send(s.actors.gateway, std::move(done.output));
  auto overdue = s.role.leads ? s.log.sessions().overdue() : std::vector<session_id>{};
  report_applied(self, std::move(overdue));
  report_if_snapshot_due(self);
  proceed(self);
}

void on_results(applier_self self, resource_results& in) {
  auto& s = self->state;
  if (!s.parked.empty()) {
    const std::string& name = s.log.name_of(in.resource);
    s.parked.touch(name, in.results.touched);
    if (!s.log.table().busy().at(in.resource).deleted_at.is_none()) s.parked.reset(name);
  }
  s.log.add_results(std::move(in));
  if (s.log.has_all_results()) finish_run(self);
}

void dispatch(applier_self self) {
  auto& s = self->state;
  perform(self, s.capture.before_run(s.log));
  if (!s.phase.is_applying()) return;
  s.log.dispatch([self](resource_number number, resources::batch work) {
    self->send(
        actor_of(self, number), resource_work{std::move(work), run_uses_thread(self->state)});
  });
  if (s.log.has_all_results()) finish_run(self);
}

// Returns whether runs pause. They do after a time slice, until a timer resumes them, so that the
// event loop can serve its sockets.
bool pauses_runs(applier_self self) {
  auto& s = self->state;
  const auto now = self->clock().now();
  if (!s.running_since) s.running_since = now;
  if (!s.is_pausing && now - *s.running_since >= work_slice) {
    s.is_pausing = true;
    self->scheduled_send(applier_actor{self}, now, runs_due{});
  }
  return s.is_pausing;
}

void start_run(applier_self self) {
  auto& s = self->state;
  if (!s.phase.is_idle()) return;
  if (!s.log.has_backlog()) return s.running_since.reset();
  if (pauses_runs(self)) return;
  if (absl::Status intact = s.mapped ? s.log.check_backlog(*s.mapped) : absl::OkStatus();
      !intact.ok())
    return self->send(s.actors.node, log_failed{std::move(intact)});
  s.phase.begin_run();
  s.log.plan_run();
  dispatch(self);
}

void on_committed(applier_self self, std::vector<raft::entry> entries) {
  if (planted(bug::expiry_by_own_clock)) {
    for (raft::entry& entry : entries)
      entry.time = log_time{now_ms(self)};
  }
  self->state.log.add(std::move(entries));
  start_run(self);
}

void resume(applier_self self, const resume_session& r) {
  auto& s = self->state;
  if (!s.phase.has_sessions()) return s.resumes.push_back(r);
  self->send(s.actors.gateway, s.log.missed_by(r));
}

// The disk worker frees the old state before it loads the new one: memory never holds both.
void replace_state(applier_self self, std::shared_ptr<raft::snapshot_reader> from) {
  auto& s = self->state;
  s.capture.restart();
  s.parked.reset(std::nullopt);
  s.resource_actors.clear();
  const auto done = std::make_shared<load_done>();
  s.world.disk->run(
      disk_lane::snapshots,
      [done, old = s.log.release(), from = std::move(from), registry = s.log.planner().registry()] {
        constexpr std::uint64_t large_bytes = 8U << 20U;
        *old = {};
        if (from->bytes() > large_bytes) return_free_memory();
        done->state = load_state(*from, registry);
      },
      [done, log = s.world.log, me = applier_actor{self}] {
        if (done->state.ok()) {
          const index_t last = (*done->state)->start.id.index;
          log(severity::info, absl::StrCat("installed snapshot ", last.value(), "."));
        }
        caf::anon_send(me, std::move(*done));
      });
}

void continue_from(applier_self self, decoded_snapshot& snapshot) {
  auto& s = self->state;
  s.log.load(snapshot, s.world.observer != nullptr);
  if (s.world.observer != nullptr) s.world.observer->loaded_snapshot(s.role.self, s.log.applied());
  show_state(s);
  publish_access(self);
  report_applied(self);
}

applier_view view_of_applier(const applier_state& s, const view_request& wanted) {
  applier_view view = view_of(s.log, wanted);
  view.machine_exceptions = s.machine_exceptions;
  view.member_reads = s.member_reads;
  view.reads = s.reads;
  return view;
}

caf::typed_response_promise<applier_view> on_view_request(
    applier_self self, const view_request& wanted) {
  auto& s = self->state;
  auto answer = self->make_response_promise<applier_view>();
  if (wanted.with_holders && run_uses_thread(s) && !s.phase.is_idle())
    return s.views.emplace_back(wanted, answer).second;
  answer.deliver(view_of_applier(s, wanted));
  return answer;
}

// A follower often gets the order before it learns that the entry is committed.
void hash_if_due(applier_self self) {
  auto& s = self->state;
  if (!s.to_hash || !s.phase.is_idle() || s.log.applied() < s.to_hash->index) return;
  const auto [round, index] = *std::move(s.to_hash);
  s.to_hash.reset();
  const auto began = self->clock().now();
  auto slice = hash_quiet_slice(s.log, index.is_none() ? s.log.applied() : index, round);
  if (!slice) return;
  slice->took = self->clock().now() - began;
  self->send(s.actors.node, *std::move(slice));
}

// Does all the work that waits for the applier to be idle.
void proceed(applier_self self) {
  auto& s = self->state;
  if (!s.phase.is_idle()) return;
  for (auto& [wanted, answer] : std::exchange(s.views, {}))
    answer.deliver(view_of_applier(s, wanted));
  if (auto snapshot = s.phase.begin_loading()) return replace_state(self, std::move(snapshot));
  for (const resume_session& r : std::exchange(s.resumes, {}))
    resume(self, r);
  hash_if_due(self);
  perform(self, s.capture.between_runs(s.log));
  answer_queries(self);
  start_run(self);
}

void on_loaded(applier_self self, const load_done& in) {
  auto& s = self->state;
  if (!in.state.ok()) return self->send(s.actors.node, log_failed{in.state.status()});
  s.phase.end_loading();
  continue_from(self, **in.state);
  proceed(self);
}

void on_query_done(applier_self self, query_done& done) {
  finish_query(self, std::move(done));
  proceed(self);
}

void on_encoded(applier_self self, part_encoded& in) {
  self->state.phase.end_encoding();
  self->state.capture.add(std::move(in));
  if (self->state.phase.is_applying()) return dispatch(self);
  proceed(self);
}

}  // namespace

void report_applied(applier_self self, std::vector<session_id> overdue) {
  const log_applier& log = self->state.log;
  self->send(
      self->state.actors.node,
      applied_upto{
          log.applied(),
          next_wanted_time(self->state),
          std::move(overdue),
          log.changed(),
          log.table().awaited_time_of_day()});
}

applier_actor::behavior_type applier(
    applier_self self, const world& world, const applier_parts& parts) {
  self->state.world = world;
  self->state.role.self = parts.id;
  self->state.log = log_applier{parts.registry, parts.limits, parts.last_at_start};
  self->state.capture = snapshot_capture{parts.slice_bytes};
  self->state.has_tls = parts.has_tls;
  self->state.has_machine_thread = parts.machine_thread;
  // 1,024, unless the simulator makes slices tiny.
  self->state.resource_actors_max = parts.slice_bytes / 32;
  self->state.begins_with = parts.begins_with;
  self->state.mapped = parts.mapped;
  return {
      [=](committed_entries& in) { on_committed(self, std::move(in.entries)); },
      [=](resource_results& in) { on_results(self, in); },
      [=](query_orders& orders) { add_queries(self, std::move(orders)); },
      [=](replica_refs& actors) {
        self->state.actors = std::move(actors);
        offer_direct_reads(self);
        if (const auto from = std::exchange(self->state.begins_with, {}))
          continue_from(self, *from);
        proceed(self);
      },
      [=](const queries_due&) {
        self->state.query_time = {};
        answer_queries(self);
      },
      [=](const runs_due&) {
        self->state.is_pausing = false;
        self->state.running_since.reset();
        start_run(self);
      },
      [=](query_done& done) { on_query_done(self, done); },
      [=](const waits_due& ring) {
        if (self->state.end_of_wait.rings(ring)) answer_queries(self);
      },
      [=](const asker_gone& a) { forget_queries(self->state, a.connection); },
      [=](const resume_session& r) { resume(self, r); },
      [=](const leadership& now) {
        self->state.role.leads = now.leader == self->state.role.self;
        forget_queries(self->state);  // all clients ask again
      },
      [=](const number_renewed& now) { self->state.role.self = now.self; },
      [=](hashes_wanted& order) {
        self->state.to_hash = std::move(order);
        hash_if_due(self);
      },
      [=](const snapshot_plan& next) { self->state.next_snapshot = next; },
      [=](const encode_state& order) {
        self->state.capture.request(order.at_least);
        proceed(self);
      },
      [=](const slice_due&) {
        self->state.capture.allow_slice();
        proceed(self);
      },
      [=](const portion_taken& in) {
        self->state.capture.on_portion_taken(in.wants_rest, self->state.log);
        proceed(self);
      },
      [=](part_encoded& in) { on_encoded(self, in); },
      [=](state_installed& in) {
        self->state.phase.install(std::move(in.state));
        self->state.log.drop_backlog();
        proceed(self);
      },
      [=](const load_done& in) { on_loaded(self, in); },
      [=](const view_request& wanted) { return on_view_request(self, wanted); },
  };
}

}  // namespace atomix::actors
