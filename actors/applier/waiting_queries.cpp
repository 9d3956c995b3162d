// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/waiting_queries.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/session.pb.h"

#include "raft/base/check.hpp"
#include "raft/base/limit.hpp"
#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"

namespace atomix::actors {
namespace {

resources::query_result list_resources(const resources::directory& all, const query_order& q) {
  log::Catalog catalog;
  for (const auto& [name, number] : all.names()) {
    if (!q.name.empty() && q.name != name) continue;
    if (all.at(number).type == resources::access::system_name) continue;
    if (q.is_visible && !q.is_visible(name)) continue;
    auto* r = catalog.add_resources();
    r->set_name(name);
    r->set_type(all.at(number).type);
  }
  if (catalog.ByteSizeLong() <= bytes_limit(resources::answer_bytes_max))
    return {absl::StatusCode::kOk, {}, catalog.SerializeAsString()};
  const absl::Status too_large = resources::answer_too_large();
  return {too_large.code(), std::string(too_large.message()), {}};
}

// The resource to ask, or the answer.
std::variant<resource_number, resources::query_result> route(
    const log_applier& state, const query_order& q) {
  if (q.type.empty() && q.operation == until_events_are_handled) return resources::query_result{};
  if (q.type.empty()) return list_resources(state.directory(), q);
  return state.planner().plan_query(
      state.directory(), {q.name, q.type}, q.session, state.reached().time, q.operation);
}

// A session reads its own writes: its earlier commands are applied first, unless it has ended.
bool waits_for_log(const log_applier& state, index_t read_index, const query_order& q) {
  if (state.applied() < read_index || state.applied() < q.seen) return true;
  // A session's id is the index of the entry that opens it.
  if (q.after_sequence != 0 && state.applied() < index_t{q.session.value()}) return true;
  return state.sessions().is_in_use(q.session)
         && state.sessions().last_sequence(q.session) < q.after_sequence;
}

// Until other sessions acknowledge the events that they had when the query was first ready.
bool waits_for_events(
    const resources::session_table& sessions, query_order& q, ready_queries& out) {
  if (!q.type.empty() || q.operation != until_events_are_handled) return false;
  if (planted(bug::events_not_awaited)) return false;
  if (!q.awaited) {
    q.awaited = sessions.unacknowledged();
    q.awaited->erase(q.session);
    if (!q.awaited->empty()) out.reminders.emplace_back();
    for (const auto& [session, event] : *q.awaited)
      out.reminders.back().awaited.push_back(session);
  }
  std::erase_if(*q.awaited, [&](const auto& last) {
    return sessions.is_acknowledged(last.first, last.second);
  });
  return !q.awaited->empty();
}

}  // namespace

void waiting_queries::forget(net::connection_id connection) {
  for (query_orders& batch : batches_)
    std::erase_if(batch.queries, [&](const auto& q) { return q.connection == connection; });
  std::erase_if(batches_, [](const auto& batch) { return batch.queries.empty(); });
}

void waiting_queries::release(
    const log_applier& state, const std::function<void(ready_queries&)>& send) {
  ATOMIX_CHECK(state.applied() == state.reached().id.index, "queries are answered between runs");
  const auto place = [&](query_order& q, query_orders& later, ready_queries& out) {
    if (waits_for_log(state, later.at_least, q) || waits_for_events(state.sessions(), q, out)) {
      sometimes(probe::query_waits);
      later.queries.push_back(std::move(q));
    } else if (auto to = route(state, q); auto* result = get_if<resources::query_result>(&to)) {
      out.answered.answers.push_back({q.connection, q.id, state.applied(), std::move(*result)});
    } else {
      out.by_resource[get<resource_number>(to)].push_back(std::move(q));
    }
  };
  for (query_orders& batch : std::exchange(batches_, {})) {
    ready_queries out;
    query_orders later{batch.at_least, {}};
    for (query_order& q : batch.queries)
      place(q, later, out);
    if (!later.queries.empty()) batches_.push_back(std::move(later));
    send(out);
  }
}

}  // namespace atomix::actors
