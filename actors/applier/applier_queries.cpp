// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier_queries.hpp"

#include "actors/applier/query_result.hpp"
#include "actors/base/escaped_text.hpp"
#include "actors/base/on_disk.hpp"

#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {
namespace {

bool is_slice_used_up(caf::actor_clock::duration_type spent) {
  return spent >= work_slice && !planted(bug::queries_not_sliced);
}

void add_answer(applier_state& s, query_answer done, query_answers& out) {
  if (s.world.observer != nullptr) s.world.observer->answered_query();
  if (done.result.has_thrown) report_failures(s, {{done.index, done.result.error}});
  out.answers.push_back(std::move(done));
}

void answer_next(applier_self self, query_answers& out) {
  auto& s = self->state;
  query_order q = s.turns.take();
  query_plan plan = plan_query(s.log, q);
  const index_t index = s.log.applied();
  if (auto* const result = std::get_if<resources::query_result>(&plan))
    return add_answer(s, {q.connection, q.id, index, std::move(*result)}, out);
  const auto& host = s.log.table().slots().at(std::get<resource_number>(plan)).host;
  const log_time now = s.log.reached().time;
  if (!s.has_machine_thread)
    return add_answer(s, {q.connection, q.id, index, ask_machine(*host, q, now)}, out);
  s.phase.begin_answering();
  s.wants_answer = true;
  on_disk(
      *s.world.disk,
      disk_lane::machines,
      applier_actor{self},
      [host, q = std::move(q), index, now] {
        return query_done{{q.connection, q.id, index, ask_machine(*host, q, now)}};
      });
}

}  // namespace

// After a slice, a timer resumes them: the event loop serves its sockets before that.
void answer_queries(applier_self self) {
  auto& s = self->state;
  if (!s.phase.is_idle()) return;
  if (applied_output reminder = s.queries.release(s.log, s.turns); !reminder.awaited.empty())
    self->send(s.actors.gateway, std::move(reminder));
  if (s.turns.empty() || is_slice_used_up(s.query_time)) return;
  query_answers out;
  const auto began = self->clock().now() - s.query_time;
  while (!s.turns.empty() && !is_slice_used_up(s.query_time) && s.phase.is_idle()) {
    answer_next(self, out);
    s.query_time = self->clock().now() - began;
  }
  if (!out.answers.empty()) self->send(s.actors.gateway, std::move(out));
  if (!is_slice_used_up(s.query_time)) return;
  if (!s.turns.empty()) sometimes(probe::queries_give_way);
  self->scheduled_send(applier_actor{self}, began + s.query_time, queries_due{});
}

void finish_query(applier_self self, query_answer answer) {
  auto& s = self->state;
  s.phase.end_answering();
  query_answers out;
  add_answer(s, std::move(answer), out);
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
