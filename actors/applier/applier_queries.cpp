// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier_queries.hpp"

#include "actors/applier/query_result.hpp"
#include "actors/base/alarm.hpp"
#include "actors/base/escaped_text.hpp"
#include "actors/base/on_disk.hpp"
#include "actors/rules/key_rules.hpp"
#include "actors/rules/session_token.hpp"

#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::size_t usual_answers_max = 256;

bool is_slice_used_up(caf::actor_clock::duration_type spent) {
  return spent >= work_slice;
}

// Log time moves only with entries. So the query waits for the next one, which the leader writes if
// nobody else does.
void await_time(applier_self self, query_order&& q, log_time wanted) {
  auto& s = self->state;
  q.awaits_time = true;
  query_orders again;
  again.queries.push_back(std::move(q));
  s.queries.add(std::move(again));
  if (wanted <= s.wanted_time) return;
  s.wanted_time = wanted;
  report_applied(self);
}

void decline(query_answer& answer, const char* why) {
  answer.result = {absl::StatusCode::kFailedPrecondition, why, {}};
  answer.is_declined = true;
}

// A client soon gives up on a silent member, so only the leader lets a query wait.
void add_answer(applier_self self, query_order& q, query_answer&& done, query_answers& out) {
  auto& s = self->state;
  if (s.world.observer != nullptr) s.world.observer->answered_query();
  if (done.result.has_read_time && q.is_atomic) {
    const std::optional<log_time> wanted = q.current_from;
    if (wanted && s.log.reached().time < *wanted) return await_time(self, std::move(q), *wanted);
    if (!wanted && q.reader) decline(done, "only the leader knows the current log time");
  }
  if (done.result.has_thrown) report_failures(s, {{done.index, done.result.error}});
  if (done.result.awaited != nullptr && q.wait == 0) {
    if (!q.reader) return s.parked.add(std::move(q), *done.result.awaited, now_ms(self));
    decline(done, "only the leader lets a query wait");
  }
  if (!done.is_declined) ++s.reads;
  out.answers.push_back(std::move(done));
}

void set_end_of_wait(applier_self self) {
  const auto due_ms = self->state.parked.deadline_ms();
  if (!due_ms) return;
  const alarm::time_point due{std::chrono::milliseconds{*due_ms}};
  self->state.end_of_wait.set<waits_due>(self, applier_actor{self}, due);
}

// Returns why this member must leave the query to the leader, or ok.
absl::Status check_at_member(applier_self self, const query_order& q) {
  const auto& s = self->state;
  if (!s.log.has_caught_up(s.role))
    return absl::UnavailableError("it has not caught up since its start");
  if (q.lease_end_ms && now_ms(self) >= *q.lease_end_ms)
    return absl::UnavailableError("it has been without a leader for too long to trust its rules");
  const resources::access::rules& rules = s.log.rules().current();
  const std::string& caller = q.caller.empty() ? *q.reader : q.caller;
  if (!rules.may_read(caller, q.name)
      && !may_read_keys(rules, caller, q, s.log.planner().registry()))
    return absl::PermissionDeniedError("its access rules do not allow this query");
  const resources::session_table& sessions = s.log.sessions();
  const bool is_owner =
      !rules.are_on() || session_token::principal_in(sessions.token_of(q.session)) == *q.reader;
  if (q.session.is_none() || (is_owner && sessions.is_in_use(q.session))) return absl::OkStatus();
  return absl::NotFoundError("it does not know this session");
}

// Fills in the empty `answer`. Returns the machine that must give its result; null if `answer` is
// complete.
std::shared_ptr<resources::machine_host> prepare_answer(
    applier_self self, const query_order& q, query_answer& answer) {
  auto& s = self->state;
  answer.connection = q.connection;
  answer.id = q.id;
  answer.index = s.log.applied();
  if (q.reader) {
    const absl::Status why = check_at_member(self, q);
    answer.result = {why.code(), std::string{why.message()}, {}};
    answer.is_declined = !why.ok();
    if (answer.is_declined) return nullptr;
    answer.last_event = s.log.sessions().events_published(q.session);
    ++s.member_reads;
  }
  query_plan plan = plan_query(s.log, q);
  if (const auto* const number = std::get_if<resource_number>(&plan))
    return s.log.table().slots().at(*number).host;
  answer.result = std::get<resources::query_result>(std::move(plan));
  answer.lacks_labels = asks_for_holders(q);
  return nullptr;
}

void answer_next(applier_self self, query_answers& out) {
  auto& s = self->state;
  auto taken = s.turns.take();
  query_order& q = taken.front();
  if (!std::exchange(q.awaits_time, false) && q.wait != 0) s.parked.end_wait(q);
  query_answer answer;
  const auto host = prepare_answer(self, q, answer);
  const log_time now = s.log.reached().time;
  if (host == nullptr || !s.has_machine_thread) {
    if (host != nullptr) answer.result = ask_machine(*host, q, now);
    return add_answer(self, q, std::move(answer), out);
  }
  s.phase.begin_answering();
  s.wants_answer = true;
  on_disk(
      *s.world.disk,
      disk_lane::machines,
      applier_actor{self},
      [host, q = std::move(q), answer, now] {
        query_done done{q, answer};
        done.answer.result = ask_machine(*host, q, now);
        return done;
      });
}

// With a thread for the machines, a query may be too slow for the actors to wait.
bool answer_directly(applier_self self, const query_order& q, query_answer& answer) {
  auto& s = self->state;
  if (!s.phase.is_idle() || s.has_machine_thread || s.log.applied() < q.seen) return false;
  if (const auto host = prepare_answer(self, q, answer))
    answer.result = ask_machine(*host, q, s.log.reached().time);
  if (answer.is_declined || answer.result.has_thrown || answer.result.awaited != nullptr)
    return false;
  ++s.reads;
  return true;
}

}  // namespace

void add_queries(applier_self self, query_orders orders) {
  auto& s = self->state;
  // A follower would learn of the commit only with the next entry or heartbeat.
  if (!s.role.leads && orders.at_least > std::max(s.log.reached().id.index, s.asked_for_commit)) {
    s.asked_for_commit = orders.at_least;
    self->send(s.actors.node, read_request{});
  }
  s.queries.add(std::move(orders));
  answer_queries(self);
}

void forget_queries(applier_state& s) {
  s.queries.clear();
  s.turns.clear();
  s.parked = {};
  s.wants_answer = false;
  s.wanted_time = {};
}

void forget_queries(applier_state& s, net::connection_id connection) {
  s.queries.forget(connection);
  s.turns.forget(connection);
  s.parked.forget(connection);
}

void offer_direct_reads(applier_self self) {
  auto& s = self->state;
  s.actors.direct->answer = s.direct =
      std::make_shared<direct_reads::answering>(std::bind_front(answer_directly, self));
}

// Queries pause after a time slice, until a timer resumes them, so that the event loop can serve
// its sockets.
void answer_queries(applier_self self) {
  auto& s = self->state;
  if (!s.phase.is_idle()) return;
  s.actors.direct->applied.set(s.log.has_caught_up(s.role) ? s.log.applied() : index_t{});
  if (applied_output reminder = s.queries.release(s.log, s.turns); !reminder.awaited.empty())
    self->send(s.actors.gateway, std::move(reminder));
  if (!s.parked.empty()) s.parked.release(now_ms(self), s.turns);
  if (s.turns.empty() || is_slice_used_up(s.query_time)) return set_end_of_wait(self);
  query_answers out;
  out.answers.reserve(std::min(s.turns.size(), usual_answers_max));
  const auto began = self->clock().now() - s.query_time;
  while (!s.turns.empty() && !is_slice_used_up(s.query_time) && s.phase.is_idle()) {
    answer_next(self, out);
    s.query_time = self->clock().now() - began;
  }
  set_end_of_wait(self);
  if (!out.answers.empty()) self->send(s.actors.gateway, std::move(out));
  if (!is_slice_used_up(s.query_time)) return;
  if (!s.turns.empty()) sometimes(probe::queries_give_way);
  self->scheduled_send(applier_actor{self}, began + s.query_time, queries_due{});
}

void finish_query(applier_self self, query_done done) {
  auto& s = self->state;
  s.phase.end_answering();
  query_answers out;
  if (!s.wants_answer) {
    done.answer.result.awaited = nullptr;
    done.answer.result.has_read_time = false;
  }
  add_answer(self, done.query, std::move(done.answer), out);
  if (s.wants_answer) self->send(s.actors.gateway, std::move(out));
  if (!s.log.has_backlog()) return;
  s.query_time = work_slice;  // commands go first
  self->scheduled_send(applier_actor{self}, self->clock().now(), queries_due{});
}

void report_failures(applier_state& s, const std::vector<resources::machine_failure>& failures) {
  for (const auto& [index, text] : failures) {
    ++s.machine_exceptions;
    if (s.world.observer != nullptr) s.world.observer->machine_threw(s.role.self, index, text);
    s.world.log(
        severity::warning,
        absl::StrCat("at entry ", index.value(), ", ", escaped(text, 2 * sentence_bytes_max), "."));
  }
}

}  // namespace atomix::actors
