// SPDX-License-Identifier: Apache-2.0
/// \file Queries whose machine has asked them to wait for a change. Pure.
#pragma once

#include "actors/applier/query_turns.hpp"

#include "resources/host/wait_table.hpp"

#include <map>

namespace atomix::actors {

class parked_queries {
 public:
  void add(query_order query, const resources::key_range& awaited, std::uint64_t now_ms);
  /// Passes on those that were woken, or have waited long enough.
  void release(std::uint64_t now_ms, query_turns& ready);
  /// Tells a released query what has happened. Requires: no run until it is asked.
  void end_wait(query_order& query);
  void forget(net::connection_id connection);

  void touch(const std::string& resource, const std::vector<resources::touched_key>& keys) {
    waits_.touch(resource, keys);
  }
  /// The state of this resource was replaced; none: that of all.
  void reset(const std::optional<std::string>& resource) { waits_.reset(resource); }

  [[nodiscard]] bool empty() const { return waits_.empty(); }
  [[nodiscard]] std::optional<std::uint64_t> deadline_ms() const { return waits_.deadline_ms(); }

 private:
  using ticket = resources::wait_table::ticket;

  resources::wait_table waits_;
  std::map<ticket, query_order> queries_;                          // until they are released
  std::set<std::pair<net::connection_id, ticket>> by_connection_;  // all waits
};

}  // namespace atomix::actors
