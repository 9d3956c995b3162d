// SPDX-License-Identifier: Apache-2.0
/// \file What a leader remembers of the servers that ask to join. Pure.
#pragma once

#include "raft/base/ids.hpp"

#include <map>
#include <set>

namespace atomix::actors {

class waiting_newcomers {
 public:
  /// Returns when the newcomer first asked on its present connection.
  log_time asks(node_id id, log_time now) { return since_.try_emplace(id, now).first->second; }
  void left(node_id id) { since_.erase(id); }
  /// Remembers a removed reserve, so that it is not admitted again. It may not have written
  /// `note::reserve` yet, and a connection reset may lose the refusal.
  void on_reserve_removed(node_id id) { removed_reserves_.insert(id); }
  [[nodiscard]] bool was_removed(node_id id) const { return removed_reserves_.contains(id); }

 private:
  std::map<node_id, log_time> since_;
  std::set<node_id> removed_reserves_;
};

}  // namespace atomix::actors
