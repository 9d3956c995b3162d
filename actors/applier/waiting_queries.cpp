// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/waiting_queries.hpp"

#include "resources/handle/invoker.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

namespace atomix::actors {
namespace {

// A session reads its own writes: its earlier commands are applied first, unless it has ended.
bool waits_for_log(const log_applier& state, index_t read_index, const query_order& q) {
  if (state.applied() < read_index || state.applied() < q.seen) return true;
  if (q.awaits_time && q.current_from > state.reached().time) return true;
  // A session's id is the index of the entry that opens it.
  if (q.after_sequence != 0 && state.applied() < index_t{q.session.value()}) return true;
  return state.sessions().is_in_use(q.session)
         && state.sessions().last_sequence(q.session) < q.after_sequence;
}

// Whether the query must wait for other sessions to acknowledge the caller's events. Only events
// count that they had when the query was first ready.
bool waits_for_events(
    const resources::session_table& sessions, query_order& q, applied_output& reminder) {
  if (!q.type.empty() || q.operation != until_events_are_handled) return false;
  if (!q.awaited) {
    q.awaited = sessions.unacknowledged(q.session, q.own_after);
    q.awaited->erase(q.session);
    for (const auto& [session, event] : *q.awaited)
      reminder.awaited.push_back(session);
  }
  std::erase_if(*q.awaited, [&](const auto& last) {
    return sessions.is_acknowledged(last.first, last.second);
  });
  return !q.awaited->empty();
}

// Moves the queries of `batch` that are ready, and returns those that go on waiting.
query_orders release_from(
    query_orders batch, const log_applier& state, query_turns& ready, applied_output& reminder) {
  query_orders later{batch.at_least, {}};
  for (query_order& q : batch.queries) {
    if (waits_for_log(state, batch.at_least, q)
        || waits_for_events(state.sessions(), q, reminder)) {
      sometimes(probe::query_waits);
      later.queries.push_back(std::move(q));
    } else {
      ready.add(std::move(q));
    }
  }
  return later;
}

}  // namespace

void waiting_queries::forget(net::connection_id connection) {
  for (query_orders& batch : batches_)
    std::erase_if(batch.queries, [&](const auto& q) { return q.connection == connection; });
  std::erase_if(batches_, [](const auto& batch) { return batch.queries.empty(); });
}

applied_output waiting_queries::release(const log_applier& state, query_turns& ready) {
  ATOMIX_CHECK(state.applied() == state.reached().id.index, "queries are released between runs");
  applied_output reminder;
  for (query_orders& batch : std::exchange(batches_, {})) {
    query_orders later = release_from(std::move(batch), state, ready, reminder);
    if (!later.queries.empty()) batches_.push_back(std::move(later));
  }
  return reminder;
}

}  // namespace atomix::actors
