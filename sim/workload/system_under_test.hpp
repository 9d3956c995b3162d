// SPDX-License-Identifier: Apache-2.0
/// \file What runs are about: which types of resource the replicas know and what clients do with
/// them. Either the catalog and our own programs, or those of a user (`sim/testing`).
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

/// Of one run. Outlives its programs and machines.
class system_under_test {
 public:
  system_under_test() = default;
  system_under_test(const system_under_test&) = delete;
  system_under_test& operator=(const system_under_test&) = delete;
  virtual ~system_under_test() = default;

  /// What replicas know, and the replay of their log.
  [[nodiscard]] virtual resources::machine_registry machines() = 0;
  /// What they know before an upgrade.
  [[nodiscard]] virtual resources::machine_registry older_machines() { return machines(); }
  /// The program at that position of `system_description::programs`, for one client.
  [[nodiscard]] virtual std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) = 0;
  [[nodiscard]] virtual std::vector<process_program> processes() const { return {}; }
  /// One of them has written to its log.
  virtual void on_log(const std::string& /*computer*/, const std::string& /*line*/) {}
  /// The process on `computer` has called `context::call`.
  [[nodiscard]] virtual observed begin_call(
      const std::string& /*computer*/,
      std::string_view /*object*/,
      const std::string& /*f*/,
      const checker::value& /*argument*/) {
    return observed{nullptr};
  }
  virtual void on_sometimes(std::string_view /*claim*/, bool /*holds*/) {}
  /// Something that does not fail the test, but that its summary shows once.
  virtual void on_warning(const std::string& /*sentence*/) {}
  /// For reports: operations of types that are not of the catalog. None: all are.
  [[nodiscard]] virtual more_words words() const { return {}; }
  /// The run is over. What is added to the findings now counts, unless there are some already.
  virtual void judge(const client_history& /*book*/) {}
  /// Why the run that `judge` has seen shows too little; empty if it does not.
  [[nodiscard]] virtual std::string doubt() const { return {}; }
  /// For reports: the calls that users' programs have recorded. Ends their recording.
  [[nodiscard]] virtual own_calls own_history() { return {}; }
  /// For reports: the messages of users' programs in words.
  [[nodiscard]] virtual message_describer message_words() const { return {}; }
};

/// Of any number of runs.
struct system_description {
  std::vector<std::string> programs;  ///< names, in a fixed order: plans refer to positions
  /// Names of former programs in old plans, and which take their place.
  std::map<std::string, std::string> replaced = {};
  std::function<std::unique_ptr<system_under_test>(findings&)> begin;
  bool has_versions = false;     ///< a user's type has a version above 0
  bool has_upgrade = false;      ///< all runs upgrade a user's type
  bool has_processes = false;    ///< on the computers of the clients
  bool embeds_replicas = false;  ///< processes on those of the replicas
  bool has_cluster = true;
  bool has_calls = true;  ///< false: `programs` only holds a name, and nothing needs to call it
  std::vector<user_node> nodes = {};
  std::string steps = {};  ///< TOML: the steps of a plan that the test's code adds to every run
  std::size_t added = 0;   ///< so many of the last `programs` come from `add_to_catalog`
};

/// The resources of the catalog: a program for each type, and one for all of them.
[[nodiscard]] const system_description& catalog_description();

using program_maker = std::function<std::unique_ptr<program>(program_parts, client_holdings&)>;
/// Adds a program for code above the simulator. Some runs have it beside their other programs, and
/// all other runs stay as they are. Requires: no run has begun.
void add_to_catalog(const std::string& name, program_maker make);

}  // namespace atomix::sim
