// SPDX-License-Identifier: Apache-2.0
/// \file All processes of a user in one run, and the faults that hit them.
#pragma once

#include "sim/faults/fault_actions.hpp"
#include "sim/workload/system_under_test.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

class user_process;

/// All of them outlive the processes.
struct process_parts {
  sim::world& world;
  sim::network& network;
  sim::cluster& cluster;
  sim::findings& findings;
  history& book;
  system_under_test& system;
};

/// Those that embed a replica start, end and pause with it, and share the faults of its disk.
class user_processes {
 public:
  /// Requires: no replica runs yet. The history has the replicas' names behind those of clients.
  user_processes(const process_parts& parts, fault_actions& faults);
  user_processes(const user_processes&) = delete;
  user_processes& operator=(const user_processes&) = delete;
  ~user_processes();

  void start();
  /// Ignores faults that do not concern them.
  void on_fault(const fault& f);
  void heal();
  /// Asks all to stop, for good.
  void stop();
  /// The name of one that has not come up yet, or after `stop` has not ended; else empty.
  [[nodiscard]] std::string unsettled() const;

 private:
  void add(const process_program& program, machine& host, std::size_t client);
  void take_down(user_process& one, ending how, const fault& f);
  void harm_disk(user_process& one, const fault& f);

  process_parts parts_;
  fault_actions& faults_;
  std::vector<std::pair<machine*, std::unique_ptr<user_process>>> all_;
  std::map<user_process*, unsigned> down_;  // by so many faults; never iterated
  bool is_stopped_ = false;
};

}  // namespace atomix::sim
