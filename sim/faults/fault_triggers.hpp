// SPDX-License-Identifier: Apache-2.0
/// \file Holds faults back until the probe that they wait for is reached.
#pragma once

#include "sim/cluster/cluster.hpp"
#include "sim/faults/fault_plan.hpp"

#include "instrumentation/probe.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace atomix::sim {

class fault_triggers final : public probe_listener {
 public:
  /// Gets a fault that is due now, and the replica or client that has reached its probe.
  using starter = std::function<void(const fault& due, host_id source)>;

  fault_triggers(world& w, cluster& c, starter start);
  ~fault_triggers() override;

  /// Holds the fault until its probe is reached, and drops it if its time ends first.
  /// Requires: it has a trigger.
  void wait_for(const fault& f);
  void reached(probe what) override;

 private:
  struct waiting_fault {
    fault planned;
    fault_trigger trigger;  // `skip` counts down
  };

  /// Returns the host of the running process, or nothing unless that is a replica or a client.
  [[nodiscard]] std::optional<host_id> running_host() const;
  void fire(const waiting_fault& w, host_id source);

  world& world_;
  cluster& cluster_;
  starter start_;
  probe_listener* listener_before_;
  std::vector<waiting_fault> waiting_;
};

}  // namespace atomix::sim
