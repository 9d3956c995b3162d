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
  /// Moves the queries that were woken, or have timed out, to `ready`.
  void release(std::uint64_t now_ms, query_turns& ready);
  /// Ends the wait of a released query and sets its `first_touch`.
  /// Requires: no run starts before the query is answered.
  void end_wait(query_order& query);
  void forget(net::connection_id connection);

  void touch(const std::string& resource, const std::vector<resources::touched_key>& keys) {
    waits_.touch(resource, keys);
  }
  /// Reports that the state of this resource was replaced; without a name, that of all resources.
  void reset(const std::optional<std::string>& resource) { waits_.reset(resource); }

  [[nodiscard]] bool empty() const { return waits_.empty(); }
  [[nodiscard]] std::optional<std::uint64_t> deadline_ms() const { return waits_.deadline_ms(); }

 private:
  using ticket = resources::wait_table::ticket;

  resources::wait_table waits_;
  std::map<ticket, query_order> queries_;  // the queries that are not released yet
  std::set<std::pair<net::connection_id, ticket>> by_connection_;  // all waits
};

}  // namespace atomix::actors
