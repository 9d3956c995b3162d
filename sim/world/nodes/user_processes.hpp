// SPDX-License-Identifier: Apache-2.0
/// \file All processes of a user in one run: on the hosts of replicas and clients, and on
/// hosts of their own.
#pragma once

#include "sim/world/engine/program_environment.hpp"
#include "sim/world/nodes/user_process.hpp"

#include <list>
#include <span>
#include <string>
#include <vector>

namespace atomix::sim {

class user_processes {
 public:
  user_processes(const process_parts& parts, std::span<const user_node> nodes);
  user_processes(const user_processes&) = delete;
  user_processes& operator=(const user_processes&) = delete;
  ~user_processes();

  /// Adds a process that starts, ends and pauses with the host's own one.
  void add(const process_program& program, simulated_host& box, session_opener open);
  /// Adds a process on a new host. Requires: the nodes come in order, after all other hosts.
  void add_node(const user_node& node, const process_program& program, session_opener open);

  void start();
  /// Ends all faults, and starts the programs that run after them.
  void heal();
  /// Asks all processes to stop permanently.
  void stop();
  /// Returns the name of a process that has not come up yet, or has not ended after `stop`; else
  /// empty.
  [[nodiscard]] std::string unsettled() const;

  /// Returns the processes on these hosts.
  [[nodiscard]] std::vector<user_process*> on(std::uint64_t hosts);
  [[nodiscard]] crash_counts crashes();
  [[nodiscard]] node_tags& tags() { return shared_.tags; }
  [[nodiscard]] guest_stage& guests() { return shared_.guests; }

 private:
  process_parts parts_;
  environment_scope scope_;
  process_network shared_;
  std::list<simulated_host> own_hosts_;
  std::vector<simulated_host*> watched_;
  std::list<user_process> all_;
  bool is_stopped_ = false;
};

}  // namespace atomix::sim
