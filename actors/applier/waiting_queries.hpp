// SPDX-License-Identifier: Apache-2.0
/// \file Queries wait here until the log is applied up to their read index (thesis 6.4), and up to
/// the earlier commands of their session. Pure.
#pragma once

#include "actors/applier/log_applier.hpp"

#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace atomix::actors {

/// What follows from one batch of queries.
struct ready_queries {
  std::vector<applied_output> reminders;  ///< ask sessions to acknowledge their events
  query_answers answered;                 ///< without a resource
  std::map<resource_number, std::vector<query_order>> by_resource;
};

class waiting_queries {
 public:
  void add(query_orders orders) { batches_.push_back(std::move(orders)); }
  /// Drops the queries of a closed connection. They may wait for an index that never comes.
  void forget(net::connection_id connection);
  void clear() { batches_.clear(); }
  /// Passes on the queries that need not wait any longer, batch by batch. Requires: no run.
  void release(const log_applier& state, const std::function<void(ready_queries&)>& send);

 private:
  std::vector<query_orders> batches_;
};

}  // namespace atomix::actors
