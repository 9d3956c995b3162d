// SPDX-License-Identifier: Apache-2.0
/// \file The system that a run tests: the programs of its nodes, what it deploys beside them, and
/// its checks. The simulator knows every system through these types alone.
#pragma once

#include "sim/run/calls/checked_calls.hpp"
#include "sim/run/deployment.hpp"
#include "sim/run/run_options.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/nodes/process_parts.hpp"
#include "sim/world/plans/run_hosts.hpp"
#include "sim/world/recording/user_messages.hpp"

#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

/// The system of one run. It outlives its programs and its deployment.
class system_under_test : public node_observer {
 public:
  [[nodiscard]] virtual std::vector<process_program> processes() const { return {}; }
  /// Creates what runs beside the nodes; by default nothing.
  [[nodiscard]] virtual std::unique_ptr<deployment> deploy(const run_parts& parts);
  /// Called when the run is over. Violations that it adds count only if there were none before.
  virtual void judge() {}
  /// After `judge`: returns why the run is inconclusive; empty if it is not.
  [[nodiscard]] virtual std::string doubt() const { return {}; }
  /// Ends the recording of the calls of users' programs, and returns them for reports.
  [[nodiscard]] virtual own_calls own_history() { return {}; }
  /// Returns how reports describe the messages of users' programs.
  [[nodiscard]] virtual message_describer message_words() const { return {}; }
};

/// Describes a system under test, for any number of runs.
struct system_description {
  std::vector<std::string> programs;  ///< names, in a fixed order: plans refer to positions
  std::vector<user_node> nodes;
  std::string steps;           ///< TOML: the steps of a plan that the test's code adds to every run
  bool is_users = true;        ///< the runs call code of a user, which may neither block nor throw
  bool has_guests = false;     ///< some nodes run unmodified programs
  bool has_cluster = false;    ///< its deployment has replicas and clients
  bool has_processes = false;  ///< users' processes run on the hosts of those clients

  system_description() = default;
  system_description(const system_description&) = default;
  system_description& operator=(const system_description&) = default;
  virtual ~system_description() = default;

  /// Creates the system of one run.
  [[nodiscard]] virtual std::unique_ptr<system_under_test> begin(findings& found) const = 0;
  /// Returns a scenario with the nodes and the default settings, and nothing else.
  [[nodiscard]] virtual scenario blank() const;
  /// Draws a scenario, without what guests add to it.
  [[nodiscard]] virtual scenario draw(const run_options& options) const;
};

}  // namespace atomix::sim
