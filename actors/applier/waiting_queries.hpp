// SPDX-License-Identifier: Apache-2.0
/// \file Queries wait here until the log is applied up to their read index (thesis 6.4), and up to
/// the earlier commands of their session. Pure.
#pragma once

#include "actors/applier/log_applier.hpp"
#include "actors/applier/query_turns.hpp"

#include <utility>
#include <vector>

namespace atomix::actors {

class waiting_queries {
 public:
  void add(query_orders orders) { batches_.push_back(std::move(orders)); }
  /// Drops the queries of a closed connection. They may wait for an index that never comes.
  void forget(net::connection_id connection);
  void clear() { batches_.clear(); }
  /// Moves the queries that need not wait any longer to `ready`. Returns the sessions that must
  /// acknowledge their events.
  /// Requires: no run is in progress.
  [[nodiscard]] applied_output release(const log_applier& state, query_turns& ready);

 private:
  std::vector<query_orders> batches_;
};

}  // namespace atomix::actors
