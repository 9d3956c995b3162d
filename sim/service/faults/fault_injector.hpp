// SPDX-License-Identifier: Apache-2.0
/// \file Carries out the faults of a cluster, at once or at the step that they wait for.
#pragma once

#include "sim/service/faults/exchange_hunt.hpp"
#include "sim/service/faults/leader_hunt.hpp"
#include "sim/service/faults/member_faults.hpp"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/probe.hpp"

#include <absl/functional/function_ref.h>

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

/// Carries out the faults that `needs_operator` names, and removals of members.
class fault_operator : public step_watcher {
 public:
  virtual void begin(const fault& f) = 0;
};

class fault_injector final : public fault_point_listener,
                             public probe_listener,
                             public step_watcher {
 public:
  fault_injector(world& w, network& n, cluster& c, cluster_faults& actions, fault_operator& o);
  ~fault_injector() override;

  /// No fault begins after `cluster_faults::heal`. Requires: `f` aims at no role, tag or user's
  /// host.
  void start_now(const fault& f);

  /// `listener` is offered every fault that begins, for the workload and users' processes.
  void share_with(std::function<void(const fault&)> listener) { share_ = std::move(listener); }

  void reached(probe what) override;
  void reached(std::string_view point) override;
  void stepped(const raft::status& now, const raft::effects& out) override;
  /// Returns how often each fault point was reached, and each exchange between members was
  /// interrupted.
  [[nodiscard]] std::map<std::string, std::uint64_t> points() const;

 private:
  using waiting_fault = std::pair<fault, fault_trigger>;
  struct passed_point {
    std::string_view name;  // a literal
    std::uint64_t times = 0;
  };
  struct armed {
    fault planned;
    std::uint64_t passed = 0;  // the fault points passed since it was armed
  };

  /// Starts a fault. `source` is the host that has reached the probe that the fault waited for.
  void start(const fault& planned, std::optional<host_id> source);
  [[nodiscard]] std::optional<std::size_t> replica_for(
      fault_aim aim, std::optional<host_id> source) const;
  [[nodiscard]] fault aimed(fault f, std::optional<host_id> source) const;
  /// Returns nothing unless the running process is a replica or a client.
  [[nodiscard]] std::optional<host_id> running_host() const;
  void fire_if_due(absl::FunctionRef<bool(const fault_trigger&)> is_awaited, host_id source);
  void fire(const fault& planned, const fault_trigger& trigger, host_id source);
  void begin(const fault& f);
  void crash_group(const fault& f, std::uint64_t group, ending how);
  void hunt(const fault& f) { hunts_.emplace_back(world_, cluster_, actions_, f); }
  void arm(const fault& f);

  world& world_;
  cluster& cluster_;
  cluster_faults& actions_;
  fault_operator& operator_;
  member_faults members_{world_, cluster_, actions_};
  std::list<leader_hunt> hunts_;
  exchange_hunt exchanges_;
  probe_counts times_reached_{};
  std::vector<waiting_fault> waiting_;  // for a probe; `skip` counts down
  node_id successor_;                   // see `fault_aim`
  node_id learner_;
  std::function<void(const fault&)> share_;
  fault_point_listener* listener_before_;
  probe_listener* probe_listener_before_ = listen_to_probes(this);
  std::vector<passed_point> points_;    // about a dozen, each reached a thousand times a second
  std::map<std::size_t, armed> armed_;  // replicas that will crash at a fault point
};

}  // namespace atomix::sim
