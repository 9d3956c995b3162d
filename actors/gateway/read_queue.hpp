// SPDX-License-Identifier: Apache-2.0
/// \file Queries without an answer. An atomic query waits here for its read index (thesis 6.4): all
/// queries of a turn share one read. Then the applier answers it once that index is applied.
#pragma once

#include "actors/messages/messages.hpp"
#include "actors/rules/replica_setup.hpp"

#include <map>
#include <optional>
#include <vector>

namespace atomix::actors {

class read_queue {
 public:
  /// Counts a query of `size` bytes until it is answered. False: it is in flight already; clients
  /// repeat a query if the answer takes long. Errors: it exceeds a limit.
  [[nodiscard]] absl::StatusOr<bool> admit(
      const query_order& query, std::size_t size, const connection_limits& limits);
  [[nodiscard]] bool is_in_flight(const query_order& query) const;
  /// False: the query was dropped, so its answer must not be sent.
  [[nodiscard]] bool complete(net::connection_id connection, std::uint64_t id);

  /// The query waits for the next read. Requires: it was admitted.
  void await_index(query_order query) { next_.push_back(std::move(query)); }
  /// The id of a new read for the queries that have come since the last one, if there are any.
  [[nodiscard]] std::optional<std::uint64_t> start_read();
  /// The queries that waited for this read. None: the read was dropped.
  [[nodiscard]] std::optional<std::vector<query_order>> finish_read(std::uint64_t id);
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

  std::map<net::connection_id, in_flight> by_connection_;
  std::vector<query_order> next_;
  std::map<std::uint64_t, std::vector<query_order>> reads_;
  std::uint64_t last_read_ = 0;
};

}  // namespace atomix::actors
