// SPDX-License-Identifier: Apache-2.0
/// \file What a system under test runs beside its nodes, such as servers, clients and an operator.
#pragma once

#include "sim/run/calls/checked_calls.hpp"
#include "sim/run/run_options.hpp"
#include "sim/run/run_report.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/world/faults/fault_actions.hpp"
#include "sim/world/nodes/node_faults.hpp"
#include "sim/world/nodes/user_processes.hpp"
#include "sim/world/recording/recorder.hpp"
#include "sim/world/recording/user_messages.hpp"

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>

namespace atomix::sim {

/// All of them outlive the deployment.
struct run_parts {
  sim::world& world;
  sim::network& network;
  sim::findings& findings;
  const scenario& what;  ///< its times move once, when the guests are ready
  const run_options& options;
  /// Lets the world run until the condition holds, or the time for a recovery is over.
  std::function<void(const std::function<bool()>&)> await_recovery;
};

/// A run calls the functions of the second group in their order here, each at most once. After a
/// violation it skips those from `stop_clients` to `settle`.
class deployment {
 public:
  deployment() = default;
  deployment(const deployment&) = delete;
  deployment& operator=(const deployment&) = delete;
  virtual ~deployment() = default;

  [[nodiscard]] virtual fault_actions& faults() = 0;
  /// Begins a fault that aims at none of the users' hosts.
  virtual void begin(const fault& /*f*/) {}
  [[nodiscard]] virtual std::optional<std::size_t> leader() const { return std::nullopt; }
  /// Called ten times in each simulated second, for checks.
  virtual void check() {}
  /// When slow but lawful work last made progress. The time for a recovery counts from then on.
  [[nodiscard]] virtual sim_time last_progress() const { return 0; }
  /// A wait for a recovery has ended, after so much time.
  virtual void on_recovery(sim_duration /*taken*/) {}
  /// Names the clients that have not finished their calls; empty if all have.
  [[nodiscard]] virtual std::string busy_clients() const { return {}; }
  /// What a violation adds if clients or processes do not finish, such as "; there is no leader".
  [[nodiscard]] virtual std::string obstacles() const { return {}; }

  /// Puts the programs on their hosts. `faults_of_nodes` gets the faults that hit them too.
  virtual void place(
      std::span<const process_program> programs,
      user_processes& into,
      node_faults& faults_of_nodes) = 0;
  /// Sets how the record describes the writes to connections.
  virtual void describe_writes(recorder& record, const message_describer& of_users) = 0;
  virtual void start_servers() {}
  /// The faults are scheduled, and the times of the scenario are final.
  virtual void on_faults_scheduled() {}
  virtual void start_clients() {}
  /// The faults have just been healed.
  virtual void stop_clients() {}
  virtual void begin_last_reads() {}
  /// All calls and processes have ended. It may let the world run.
  virtual void settle() {}
  /// Checks the calls of its clients.
  virtual void judge() {}
  /// No check has found a violation. It may let the world run, and may destroy its servers.
  virtual void after_judgement() {}
  /// Adds its counts to `report`, and its doubt if that has none.
  virtual void count(run_report& /*report*/) {}
  /// Adds its figures and calls to `record`, and what the models say of those to `checked`.
  virtual void write(run_record& /*record*/, checked_calls& /*checked*/) {}
  /// Ends all of its processes, before the run is destroyed.
  virtual void kill_all() {}
};

}  // namespace atomix::sim
