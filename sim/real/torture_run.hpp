// SPDX-License-Identifier: Apache-2.0
/// \file One run: a real cluster and real clients under faults from a seed, then all checks.
#pragma once

#include "actors/launch/process_launcher.hpp"
#include "sim/real/fault_network.hpp"
#include "sim/run/calls/check_calls.hpp"
#include "sim/run/verdict.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/workload/workload.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/fitted_plan.hpp"

#include "net/tls_options.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim::real {

struct torture_options {
  std::uint64_t seed = 1;
  /// The time with faults and calls; a fault-free period follows.
  std::chrono::milliseconds time{20'000};
  std::size_t members = 3;  ///< 0, with `clients` also 0: a user's run without a cluster
  std::size_t clients = 4;
  std::set<sim::fault_kind> faults;
  std::string directory;  ///< for data, logs, histories; empty: a temporary one
  std::string report;     ///< where a report is written in any case; empty: nowhere
  std::shared_ptr<launch::process_launcher> launcher;
  std::shared_ptr<const cluster_description> about;  ///< null: the catalog
  std::shared_ptr<const fitted_plan> plan;           ///< null: faults are drawn from `faults`
  /// The steps of a user's test, in addition to the other faults.
  std::shared_ptr<const fitted_plan> steps;
  std::string name = "atomix-torture";            ///< the test's name in its reports
  std::string command;                            ///< repeats the run
  std::function<void(const std::string&)> trace;  ///< called from several threads, one at a time
  std::function<bool()> interrupted;
  /// For the clients, with its files loaded. The `launcher` must give the servers theirs.
  tls_options tls = {};
  std::string sure_program = {};  ///< see `scenario_limits`

  /// In a user's run each client is a host. Otherwise all clients together are one.
  [[nodiscard]] host_counts hosts() const;
  /// The kinds that real processes allow, with these programs.
  [[nodiscard]] std::set<fault_kind> possible_faults() const;
  /// The faults that the seed gives.
  [[nodiscard]] fault_plan planned_faults() const;
  [[nodiscard]] sim_duration duration() const {
    return static_cast<sim_duration>(time.count()) * millisecond;
  }
  /// Sets `faults`. Errors: invalid_argument – a name is unknown, or only the simulator has it.
  [[nodiscard]] absl::Status choose_faults(const std::string& names);
  /// Sets `plan`, and takes the sizes and the time from it.
  void follow(std::shared_ptr<const fitted_plan> fitted);
};

struct torture_report {
  std::vector<sim::violation> violations;
  std::vector<std::string> doubts;      ///< why the answer is unknown, if there is no violation
  std::vector<std::string> idle_steps;  ///< see idle_steps.hpp
  sim_duration duration = 0;
  sim::workload_counts counts;
  std::map<sim::fault_kind, std::uint64_t> fired;
  network_counts network;
  sim::checked_calls checked;
  std::uint64_t log_entries = 0;  ///< the number of entries that explain the answers
  std::chrono::milliseconds longest_stall{0};
  sim::sim_duration longest_silence = 0;  ///< the longest time in which no call succeeded
  sim::sim_time silent_from = 0;
  std::string kept_in;  ///< where logs and data are, if something was found
  std::string page;     ///< to open in a browser, if something was found or it was asked for
  bool is_interrupted = false;
  bool asks_for_faults = false;

  [[nodiscard]] sim::evidence evidence() const;
  [[nodiscard]] checker::verdict answer() const { return decide(evidence()).answer; }
};

/// Runs one test on real processes. They end with the calling thread, so that must live until this
/// returns.
[[nodiscard]] torture_report torture(const torture_options& options);

}  // namespace atomix::sim::real
