// SPDX-License-Identifier: Apache-2.0
/// \file A fault that waits for its target: each new leader, each candidate, or a client that the
/// leader is about to answer. What happens to a target is drawn from the fault's own numbers.
#pragma once

#include "sim/service/faults/cluster_faults.hpp"

#include <map>

namespace atomix::sim {

/// The faults that a hunt begins go on after the hunt is destroyed.
class leader_hunt {
 public:
  leader_hunt(world& w, cluster& c, cluster_faults& actions, const fault& f);

  [[nodiscard]] bool is_over() const { return end_ <= world_.now(); }
  /// Called within each step of the core of a replica that is not a follower.
  void stepped(std::size_t replica, const raft::status& now, const raft::effects& out);

 private:
  void hunt_replica(std::size_t replica, const raft::status& now, const raft::effects& out);
  void hunt_client(const raft::effects& out);
  void hunt_newcomers();
  void strike_leader(const fault& one);
  void strike_candidate(const fault& one);
  void strike_newcomer(const fault& one);
  /// Ends the target's process, or pauses it if there is no `how`.
  void strike_process(fault one, std::optional<ending> how);
  void slow_down_voters(const fault& one);
  void cut_off(const fault& one);
  void note_strike(const char* prefix, std::size_t target);

  world& world_;
  cluster& cluster_;
  cluster_faults& actions_;
  fault fault_;
  sim_time end_;
  prng rng_;
  // The replicas or clients that were struck, and until when.
  std::map<std::size_t, sim_time> struck_;
  std::map<std::size_t, term_t> terms_;  // the term in which each replica last had the hunted role
};

}  // namespace atomix::sim
