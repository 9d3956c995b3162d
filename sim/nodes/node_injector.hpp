// SPDX-License-Identifier: Apache-2.0
/// \file Begins the faults of a plan that aim at users' computers, or wait for a tag: at their
/// time, when a node has the tag that they aim at, or when one has just got it.
#pragma once

#include "sim/nodes/node_tags.hpp"

#include <functional>
#include <list>
#include <map>
#include <string>

namespace atomix::sim {

/// The injector knows time only through `after`, so real runs use it too.
class node_injector {
 public:
  struct hooks {
    std::function<sim_time()> now;
    /// Runs the function after that time, between two steps, unless the faults have ended by then.
    std::function<void(sim_duration, std::function<void()>)> after;
    /// Gets a fault that is due now, without tags and trigger. Its aim need not be `hosts`. A
    /// `hunted_leader` comes before each strike of a hunt, and only needs to be counted.
    std::function<void(const fault&)> begin;
  };

  node_injector(node_tags& tags, hooks outside);
  node_injector(const node_injector&) = delete;
  node_injector& operator=(const node_injector&) = delete;
  ~node_injector() { tags_.listen(nullptr); }

  void play(const fault_plan& plan);
  /// Explains that the run is inconclusive because a step of its plan had no target. Empty if all
  /// had one.
  [[nodiscard]] std::string missed_step() const;

 private:
  struct hunt {
    fault planned;
    prng chance;
    std::map<host_id, sim_time> struck = {};  // the hosts that were struck, and until when
  };

  void start(const fault& f);
  void start_at_holders(const fault& f);
  void on_tag(host_id host, const std::string& tag);
  void fire(const fault& waiting, host_id host);
  void strike(hunt& h, host_id host, const std::string& tag);
  void strike_off(const fault& f);

  node_tags& tags_;
  hooks hooks_;
  std::list<fault> waiting_;  // faults that wait for a tag; `skip` counts down
  std::list<hunt> hunts_;
  std::multimap<sim_time, std::string> missed_;  // planned starts, and the tags that they lack
};

}  // namespace atomix::sim
