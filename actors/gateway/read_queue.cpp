// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/read_queue.hpp"

#include "actors/gateway/client_limits.hpp"

#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::actors {

// This member's clock may be slow by a tenth.
read_lease::read_lease(std::uint64_t asked_ms, index_t granted)
    : index_(granted), end_ms_(asked_ms + (planted(bug::lease_without_margin) ? 5'000 : 4'500)) {}

bool read_queue::renew_lease(std::uint64_t now_ms) {
  if (!lease_.is_due(now_ms) || now_ms < next_renewal_ms_) return false;
  next_renewal_ms_ = now_ms + 500;
  // Drop old renewals, because a request or its grant may be lost.
  std::erase_if(reads_, [now_ms](const auto& each) {
    return each.second.queries.empty() && read_lease{each.second.asked_ms, {}}.end_ms() < now_ms;
  });
  return renews_ = true;
}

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

std::optional<std::uint64_t> read_queue::start_read(std::uint64_t now_ms, time_point now) {
  if (!std::exchange(renews_, false) && next_.empty()) return std::nullopt;
  constexpr std::size_t expected_max = 256;
  const std::size_t expected = std::min(2 * next_.size(), expected_max);
  reads_[++last_read_] = {now_ms, std::exchange(next_, {}), now};
  next_.reserve(expected);
  return last_read_;
}

std::optional<std::vector<query_order>> read_queue::finish_read(
    std::uint64_t id, index_t granted, time_point now) {
  const auto done = reads_.extract(id);
  if (done.empty()) return std::nullopt;
  const auto count_waits = [&](const read& each) {
    const auto waited = (std::max(now, each.asked) - each.asked) / std::chrono::microseconds{1};
    waits_.add(static_cast<std::uint64_t>(waited), each.queries.size());
  };
  count_waits(done.mapped());
  std::vector<query_order>& queries = done.mapped().queries;
  lease_ = {done.mapped().asked_ms, granted};
  while (!reads_.empty() && reads_.begin()->first < id) {
    const auto earlier = reads_.extract(reads_.begin());
    count_waits(earlier.mapped());
    std::ranges::move(earlier.mapped().queries, std::back_inserter(queries));
  }
  return std::move(queries);
}

void read_queue::disconnect(net::connection_id connection) {
  by_connection_.erase(connection);
  const auto is_its = [&](const query_order& q) {
    return q.connection == connection;
  };
  std::erase_if(next_, is_its);
  for (auto& [id, each] : reads_)
    std::erase_if(each.queries, is_its);
  // Drop old renewals, which would pile up without a leader.
  std::erase_if(reads_, [this](const auto& each) {
    return each.first != last_read_ && each.second.queries.empty();
  });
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
