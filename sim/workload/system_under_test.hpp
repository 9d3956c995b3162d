// SPDX-License-Identifier: Apache-2.0
/// \file The system that a run tests: the resource types that the replicas know, and what clients
/// do with them. It is either the catalog with the built-in programs, or a user's (`sim/testing`).
#pragma once

#include "actors/program/context.hpp"
#include "sim/engine/violations.hpp"
#include "sim/faults/run_hosts.hpp"
#include "sim/history/checked_calls.hpp"
#include "sim/history/client_history.hpp"
#include "sim/recording/user_messages.hpp"
#include "sim/resources/operation_words.hpp"
#include "sim/workload/workload.hpp"

#include "resources/host/machine_registry.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

/// A user's program that runs as a process on each computer of a client, of a replica, or of the
/// nodes whose role is `name`.
struct process_program {
  std::string name;
  program_function main;
  bool embeds_replica = false;
  bool is_role = false;
  bool after_faults = false;  ///< see `testing::node_options`
};

/// What one life of a guest adds to the sums of its test.
struct guest_totals {
  std::map<std::string, std::uint64_t> counts;
  std::map<std::string, std::uint64_t> missing_calls;
  std::set<std::string> host_files;
};

/// The system of one run. It outlives its programs and state machines.
class system_under_test {
 public:
  system_under_test() = default;
  system_under_test(const system_under_test&) = delete;
  system_under_test& operator=(const system_under_test&) = delete;
  virtual ~system_under_test() = default;

  /// Returns the types that the replicas and the replay of their log know.
  [[nodiscard]] virtual resources::machine_registry machines() = 0;
  /// Returns the types that the replicas know before an upgrade.
  [[nodiscard]] virtual resources::machine_registry older_machines() { return machines(); }
  /// Creates the program at `position` in `system_description::programs`, for one client.
  [[nodiscard]] virtual std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) = 0;
  [[nodiscard]] virtual std::vector<process_program> processes() const { return {}; }
  /// Called when a user's process has written a log line.
  virtual void on_log(const std::string& /*computer*/, const std::string& /*line*/) {}
  /// Called when the process on `computer` has called `context::call`.
  [[nodiscard]] virtual observed begin_call(
      const std::string& /*computer*/,
      std::string_view /*object*/,
      const std::string& /*f*/,
      const checker::value& /*argument*/) {
    return observed{nullptr};
  }
  virtual void on_sometimes(std::string_view /*claim*/, bool /*holds*/) {}
  /// Reports a warning. It does not fail the test, and the summary shows it once.
  virtual void on_warning(const std::string& /*sentence*/) {}
  /// Makes the run inconclusive.
  virtual void on_doubt(const std::string& /*sentence*/) {}
  virtual void on_end_of_guest(const guest_totals& /*more*/) {}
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
  /// Maps the names of former programs in old plans to the programs that replace them.
  std::map<std::string, std::string> replaced = {};
  std::function<std::unique_ptr<system_under_test>(findings&)> begin;
  bool has_versions = false;     ///< a user's type has a version above 0
  bool has_upgrade = false;      ///< all runs upgrade a user's type
  bool has_processes = false;    ///< users' processes run on the clients' computers
  bool embeds_replicas = false;  ///< users' processes run on the replicas' computers
  bool has_cluster = true;
  bool has_calls = true;  ///< false: `programs` only holds a name, and nothing needs to call it
  std::vector<user_node> nodes = {};
  std::string steps = {};   ///< TOML: the steps of a plan that the test's code adds to every run
  bool has_guests = false;  ///< some nodes run unmodified programs
  std::size_t added = 0;    ///< number of trailing `programs` that `add_to_catalog` added
};

/// Returns the description of the catalog. It has a program for each type, and one for all of them.
[[nodiscard]] const system_description& catalog_description();

using program_maker = std::function<std::unique_ptr<program>(program_parts, client_holdings&)>;
/// Adds a program for code above the simulator. Some runs have it beside their other programs, and
/// all other runs stay as they are. Requires: no run has begun.
void add_to_catalog(const std::string& name, program_maker make);

}  // namespace atomix::sim
