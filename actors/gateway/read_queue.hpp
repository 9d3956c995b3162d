// SPDX-License-Identifier: Apache-2.0
/// \file The queries in flight. An atomic query waits here for its read index (thesis 6.4): all
/// queries of a turn share one read. Then the applier answers it once that index is applied.
#pragma once

#include "actors/messages/messages.hpp"
#include "actors/rules/replica_setup.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <vector>

namespace atomix::actors {

/// With TLS, a member must not answer by access rules that are more than five seconds old. A read
/// index includes every rule change from before its request.
class read_lease {
 public:
  read_lease() = default;
  read_lease(std::uint64_t asked_ms, index_t granted);

  [[nodiscard]] index_t index() const { return index_; }
  [[nodiscard]] std::uint64_t end_ms() const { return end_ms_; }
  /// Whether the lease should be renewed.
  [[nodiscard]] bool is_due(std::uint64_t now_ms) const { return now_ms + 3'500 >= end_ms_; }

 private:
  index_t index_;
  std::uint64_t end_ms_ = 0;
};

class read_queue {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// Counts a query of `size` bytes until it is answered. Returns false if it is already in flight:
  /// clients repeat a query if the answer takes long.
  /// Errors: the query exceeds a limit.
  [[nodiscard]] absl::StatusOr<bool> admit(
      const query_order& query, std::size_t size, const connection_limits& limits);
  [[nodiscard]] bool is_in_flight(const query_order& query) const;
  /// Stops counting an answered query. Returns false if it was dropped, so that its answer must not
  /// be sent.
  [[nodiscard]] bool complete(net::connection_id connection, std::uint64_t id);

  /// Queues the query for the next read. Requires: it was admitted.
  void await_index(query_order&& query) { next_.push_back(std::move(query)); }
  /// Starts a read for the queries that have come since the last one, and returns its id. Returns
  /// nothing if no read is needed.
  [[nodiscard]] std::optional<std::uint64_t> start_read(
      std::uint64_t now_ms = 0, time_point now = {});
  /// Returns the queries that waited for this read, or for earlier ones whose grant was lost.
  /// Returns nothing if the read was dropped.
  [[nodiscard]] std::optional<std::vector<query_order>> finish_read(
      std::uint64_t id, index_t granted = {}, time_point now = {});
  /// How long queries have waited for their read.
  [[nodiscard]] const latency_histogram& waits() const { return waits_; }
  /// The lease of the last read that was granted.
  [[nodiscard]] const read_lease& lease() const { return lease_; }
  /// If the lease is due for renewal, makes the next read start even without queries, and returns
  /// true.
  bool renew_lease(std::uint64_t now_ms);
  [[nodiscard]] bool awaits_index() const { return !next_.empty() || !reads_.empty(); }

  void disconnect(net::connection_id connection);
  /// Drops all queries and reads. The ids of reads are not used again.
  void clear();
  [[nodiscard]] std::vector<queue_level> queues(const connection_limits& limits) const;

 private:
  struct in_flight {
    std::map<std::uint64_t, std::size_t> sizes;  // by the id of the query
    std::size_t bytes = 0;                       // their sum
  };

  struct read {
    std::uint64_t asked_ms = 0;
    std::vector<query_order> queries;
    time_point asked;
  };

  std::map<net::connection_id, in_flight> by_connection_;
  std::vector<query_order> next_;
  std::map<std::uint64_t, read> reads_;
  read_lease lease_;
  latency_histogram waits_;
  bool renews_ = false;
  std::uint64_t next_renewal_ms_ = 0;
  std::uint64_t last_read_ = 0;
};

}  // namespace atomix::actors
