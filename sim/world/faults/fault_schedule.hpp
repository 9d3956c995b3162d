// SPDX-License-Identifier: Apache-2.0
/// \file Begins the faults of a plan: at their time, when there is a leader or a node with the tag
/// that they aim at, or when a node has just got that tag.
#pragma once

#include "sim/world/faults/node_tags.hpp"

#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>

namespace atomix::sim {

/// The schedule knows time only through `after`, so real runs use it too.
class fault_schedule {
 public:
  struct hooks {
    std::function<sim_time()> now;
    /// Runs the function after that time, between two steps, unless the faults have ended by then.
    std::function<void(sim_duration, std::function<void()>)> after;
    /// Gets a fault that is due now, without roles and tags; it may still wait for a probe. A
    /// `hunted_leader` comes before each strike of a hunt, and only needs to be counted.
    std::function<void(const fault&)> begin;
    std::function<std::optional<std::size_t>()> leader;
    std::size_t replicas = 0;
  };

  fault_schedule(node_tags& tags, hooks outside);
  fault_schedule(const fault_schedule&) = delete;
  fault_schedule& operator=(const fault_schedule&) = delete;
  ~fault_schedule() { tags_.listen(nullptr); }

  void run_plan(const fault_plan& plan);
  /// Explains that the run is inconclusive because a step of its plan had no target. Empty if all
  /// had one.
  [[nodiscard]] std::string missed_step() const;

 private:
  struct hunt {
    fault planned;
    prng rng;
    std::map<host_id, sim_time> struck = {};  // the hosts that were struck, and until when
  };

  void start(const fault& f);
  void start_at_leader(const fault& f);
  void start_at_holders(const fault& f);
  void on_tag(host_id host, const std::string& tag);
  void fire(const fault& waiting, host_id host);
  void strike(hunt& h, host_id host, const std::string& tag);
  void strike_off(const fault& f);

  node_tags& tags_;
  hooks hooks_;
  std::list<fault> waiting_;  // faults that wait for a tag; `skip` counts down
  std::list<hunt> hunts_;
  std::multiset<sim_time> without_leader_;       // planned starts
  std::multimap<sim_time, std::string> missed_;  // planned starts, and the tags that they lack
};

}  // namespace atomix::sim
