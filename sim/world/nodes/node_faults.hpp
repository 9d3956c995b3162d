// SPDX-License-Identifier: Apache-2.0
/// \file What each kind of fault does to users' hosts and processes.
#pragma once

#include "sim/world/faults/fault_actions.hpp"
#include "sim/world/nodes/user_processes.hpp"

namespace atomix::sim {

class node_faults {
 public:
  node_faults(fault_actions& actions, user_processes& processes)
      : actions_(actions), processes_(processes) {}

  /// Requires: between two steps; `f.aim` is `hosts`, and its tags have been resolved.
  void begin(const fault& f);
  /// Crashes the hosts of `f` in the file call that is being reported, or else in their next one.
  void crash_in_present_call(fault f);
  /// Lets the crashes of the plan that are `in_first_start` wait for their file calls.
  void begin_first_starts(const fault_plan& plan);
  /// Those that have not happened yet never will.
  void end_first_starts(const fault_plan& plan);
  /// Called when a fault of the cluster begins. Faults of the kinds `process-...` hit the processes
  /// on a client's host. Programs that embed a replica share the faults of its disk and clock.
  void on_cluster_fault(const fault& f);

 private:
  /// Does to `one` what a fault of the kind `effect` does. It is counted as `f.kind`.
  void hit(user_process& one, fault_kind effect, const fault& f);
  void take_down(user_process& one, ending how, const fault& f);
  void await_file_call(user_process& one, ending how, const fault& f);
  void strike(user_process& one, ending how, const fault& f);
  void start_action(const user_process& one, const fault& f);
  void upgrade(user_process& one, const fault& f);
  void lose(user_process& one, const fault& f);
  void damage_disk(user_process& one, const fault& f);
  /// Keeps the process down for the fault. Returns false if another fault already does.
  bool hold_down(user_process& one, const fault& f);
  void count(const user_process& one, const fault& f, std::string words);

  fault_actions& actions_;
  user_processes& processes_;
};

}  // namespace atomix::sim
