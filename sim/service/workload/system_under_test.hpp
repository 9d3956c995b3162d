// SPDX-License-Identifier: Apache-2.0
/// \file The system that a run tests: the resource types that the replicas know, and what clients
/// do with them. It is either the catalog with the built-in programs, or a user's (`sim/testing`).
#pragma once

#include "sim/service/history/checked_calls.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/resources/operation_words.hpp"
#include "sim/service/workload/workload.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/nodes/process_parts.hpp"
#include "sim/world/plans/run_hosts.hpp"
#include "sim/world/recording/user_messages.hpp"

#include "resources/host/machine_registry.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

/// The system of one run. It outlives its programs and state machines.
class system_under_test : public node_observer {
 public:
  /// Returns the types that the replicas and the replay of their log know.
  [[nodiscard]] virtual resources::machine_registry machines() = 0;
  /// Returns the types that the replicas know before an upgrade.
  [[nodiscard]] virtual resources::machine_registry older_machines() { return machines(); }
  /// Creates the program at `position` in `system_description::programs`, for one client.
  [[nodiscard]] virtual std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) = 0;
  [[nodiscard]] virtual std::vector<process_program> processes() const { return {}; }
  /// Returns how reports describe the operations of types that are not in the catalog.
  [[nodiscard]] virtual more_words words() const { return {}; }
  /// Called when the run is over. Violations that it adds count only if there were none before.
  virtual void judge(const client_history& /*book*/) {}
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
  std::function<std::unique_ptr<system_under_test>(findings&)> begin;
  bool has_versions = false;     ///< a user's type has a version above 0
  bool has_upgrade = false;      ///< all runs upgrade a user's type
  bool has_processes = false;    ///< users' processes run on the clients' hosts
  bool embeds_replicas = false;  ///< users' processes run on the replicas' hosts
  bool has_cluster = true;
  bool has_calls = true;  ///< false: `programs` only holds a name, and nothing needs to call it
  std::vector<user_node> nodes = {};
  std::string steps = {};   ///< TOML: the steps of a plan that the test's code adds to every run
  bool has_guests = false;  ///< some nodes run unmodified programs
  std::size_t added = 0;    ///< number of trailing `programs` that only some runs have
};

/// Returns the description of the catalog. It has a program for each type, and one for all of them.
[[nodiscard]] const system_description& catalog_description();

using program_maker = std::function<std::unique_ptr<program>(program_parts, client_holdings&)>;
/// Adds a program for code above the simulator. Some runs have it beside their other programs, and
/// all other runs stay as they are. Requires: no run has begun.
void add_to_catalog(const std::string& name, program_maker make);

}  // namespace atomix::sim
