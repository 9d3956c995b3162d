// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/parked_queries.hpp"

namespace atomix::actors {

void parked_queries::add(
    query_order query, const resources::key_range& awaited, std::uint64_t now_ms) {
  const ticket wait = query.wait = waits_.add(query.name, awaited, now_ms);
  by_connection_.emplace(query.connection, wait);
  queries_.emplace_hint(queries_.end(), wait, std::move(query));
}

void parked_queries::release(std::uint64_t now_ms, query_turns& ready) {
  for (const ticket wait : waits_.take_woken(now_ms))
    ready.add(std::move(queries_.extract(wait).mapped()));
}

void parked_queries::end_wait(query_order& query) {
  by_connection_.erase({query.connection, query.wait});
  query.first_touch = waits_.remove(query.wait);
}

void parked_queries::forget(net::connection_id connection) {
  auto each = by_connection_.lower_bound({connection, 0});
  for (; each != by_connection_.end() && each->first == connection;
       each = by_connection_.erase(each)) {
    waits_.remove(each->second);
    queries_.erase(each->second);
  }
}

}  // namespace atomix::actors
