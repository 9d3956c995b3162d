// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/read_queue.hpp"

#include "actors/gateway/client_limits.hpp"

#include "raft/base/check.hpp"
#include "raft/base/planted.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::actors {

absl::StatusOr<bool> read_queue::admit(
    const query_order& query, std::size_t size, const connection_limits& limits) {
  if (auto ok = check_size(size, entry_bytes_max); !ok.ok()) return ok;
  auto& [sizes, bytes] = by_connection_[query.connection];
  const bool fits = sizes.size() < limits.calls_max && bytes + size <= limits.bytes_max;
  if (auto ok = check_limit(fits, "queries without an answer"); !ok.ok()) return ok;
  if (!sizes.emplace(query.id, size).second) return false;
  bytes += size;
  return true;
}

bool read_queue::is_in_flight(const query_order& query) const {
  const auto i = by_connection_.find(query.connection);
  return i != by_connection_.end() && i->second.sizes.contains(query.id);
}

bool read_queue::complete(net::connection_id connection, std::uint64_t id) {
  const auto i = by_connection_.find(connection);
  if (i == by_connection_.end()) return false;
  auto& [sizes, bytes] = i->second;
  const auto query = sizes.extract(id);
  if (query.empty()) return false;
  bytes -= query.mapped();
  ATOMIX_CHECK(!sizes.empty() || bytes == 0, "only queries in flight count for the limit");
  return true;
}

std::optional<std::uint64_t> read_queue::start_read() {
  if (next_.empty()) return std::nullopt;
  if (planted(bug::query_joins_earlier_read) && !reads_.empty()) {
    std::ranges::move(std::exchange(next_, {}), std::back_inserter(reads_.rbegin()->second));
    return std::nullopt;
  }
  reads_[++last_read_] = std::exchange(next_, {});
  return last_read_;
}

std::optional<std::vector<query_order>> read_queue::finish_read(std::uint64_t id) {
  const auto read = reads_.extract(id);
  if (read.empty()) return std::nullopt;
  return std::move(read.mapped());
}

void read_queue::disconnect(net::connection_id connection) {
  by_connection_.erase(connection);
  const auto is_its = [&](const query_order& q) {
    return q.connection == connection;
  };
  std::erase_if(next_, is_its);
  for (auto& [id, queries] : reads_)
    std::erase_if(queries, is_its);
}

void read_queue::clear() {
  by_connection_.clear();
  next_.clear();
  reads_.clear();
}

std::vector<queue_level> read_queue::queues(const connection_limits& limits) const {
  queue_level queries{"connection_queries", limits.calls_max};
  queue_level bytes{"connection_query_bytes", limits.bytes_max};
  for (const auto& [connection, c] : by_connection_) {
    queries.note(c.sizes.size());
    bytes.note(c.bytes);
  }
  return {queries, bytes};
}

}  // namespace atomix::actors
