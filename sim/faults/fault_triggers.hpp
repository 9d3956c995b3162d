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

  /// Drops the fault if its probe is not reached before it ends. Requires: it has a trigger.
  void wait_for(const fault& f);
  void reached(probe what) override;

 private:
  struct waiting_fault {
    fault planned;
    fault_trigger trigger;  // `skip` counts down
  };

  /// None if the running process is no replica or client of the cluster.
  [[nodiscard]] std::optional<host_id> running_host() const;
  void fire(const waiting_fault& w, host_id source);

  world& world_;
  cluster& cluster_;
  starter start_;
  probe_listener* listener_before_;
  std::vector<waiting_fault> waiting_;
};

}  // namespace atomix::sim
