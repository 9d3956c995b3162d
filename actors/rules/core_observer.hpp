// SPDX-License-Identifier: Apache-2.0
/// \file How the simulator watches a replica.
#pragma once

#include "raft/core/core.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::resources {
class machine_host;
}  // namespace atomix::resources

namespace atomix::actors {

/// The state machine of a node at one index.
struct applied_state {
  index_t index;
  std::uint64_t hash = 0;       ///< of all state that replicas must agree on
  std::uint64_t resources = 0;  ///< of the machines alone: the sum of `share_of_hash`
  std::size_t sessions = 0;     ///< live sessions
};

/// One resource in that state. Valid during the call only.
struct applied_resource {
  std::uint64_t number = 0;
  std::uint64_t hash_share = 0;
  std::string_view name;
  const resources::machine_host* host = nullptr;
};

/// Sees every step of a node's core. For the simulator's checks; must not change anything.
class core_observer {
 public:
  core_observer() = default;
  core_observer(const core_observer&) = delete;
  core_observer& operator=(const core_observer&) = delete;
  virtual ~core_observer() = default;
  /// Called before the core's first step, with the state that it recovered.
  virtual void started(const raft::status& /*now*/) {}
  /// Called before the actors start again in the same process, and read the directory again.
  virtual void restarts() {}
  virtual void stepped(
      const raft::core& after, const raft::input& in, const raft::effects& out) = 0;
  /// Called when everything up to `now.index` is applied.
  virtual void applied(node_id node, const applied_state& now) = 0;
  /// Like `applied`, with all resources in order of number.
  virtual void applied_to(
      node_id node, const applied_state& now, const std::vector<applied_resource>& /*all*/) {
    applied(node, now);
  }
  /// The simulator lets time pass for these two. `applied_tasks` may be called on the machine
  /// thread.
  virtual void answered_query() {}
  virtual void applied_tasks(std::size_t /*count*/) {}
  /// Called when the node has replaced its state with a snapshot.
  virtual void loaded_snapshot(node_id /*node*/, index_t /*index*/) {}
  /// The node has compared its state with that of another member, and reports this difference.
  virtual void found_difference(node_id /*node*/, const std::string& /*text*/) {}
  /// A machine has thrown an exception at or after this entry.
  virtual void machine_threw(node_id /*node*/, index_t /*index*/, const std::string& /*text*/) {}
};

}  // namespace atomix::actors
