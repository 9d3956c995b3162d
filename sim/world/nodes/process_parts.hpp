// SPDX-License-Identifier: Apache-2.0
/// \file What users' processes are given by their run, and what they report to it.
#pragma once

#include "actors/program/context.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/hosts/simulated_host.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace atomix::sim {

/// A user's program that runs as a process on each host of a client, of a replica, or of the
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
  std::map<std::string, std::map<std::string, std::uint64_t>> assertions = {};  ///< see `tally`
};

/// The test that runs the processes.
class node_observer {
 public:
  node_observer() = default;
  node_observer(const node_observer&) = delete;
  node_observer& operator=(const node_observer&) = delete;
  virtual ~node_observer() = default;

  /// Called when a user's process has written a log line.
  virtual void on_log(const std::string& /*host_name*/, const std::string& /*line*/) {}
  /// Called when the process on `host_name` has called `context::call`.
  [[nodiscard]] virtual observed begin_call(
      const std::string& /*host_name*/,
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
};

/// All of them outlive the processes.
struct process_parts {
  sim::world& world;
  sim::network& network;
  sim::findings& findings;
  const hardware_options& hardware;
  node_observer& system;
};

}  // namespace atomix::sim
