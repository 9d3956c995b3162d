// SPDX-License-Identifier: Apache-2.0
/// \file Notes the phases that a node reaches, and fails the run if it does not start or recover.
#pragma once

#include "sim/guest/roles/start/health_watch.hpp"
#include "sim/guest/roles/start/start_rules.hpp"
#include "sim/guest/roles/verdicts/limit_clock.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>

namespace atomix::guest {

/// Lives as long as one life of a node.
class progress_watch {
 public:
  progress_watch(
      const guest_judge::subject& of,
      guest_judge& judge,
      const health_watch& health,
      const start_rules& order)
      : of_(of), judge_(judge), health_(health), order_(order) {}

  /// Call this at each turn.
  void check();
  /// The command has failed, and was not asked to stop. Returns false if it is not to be started
  /// again.
  [[nodiscard]] bool on_failure(int status);
  /// The command has exited with this status, and its restart policy leaves it down.
  void on_last_exit(int status);
  void on_timeout();

 private:
  /// What lasts through all lives of the node.
  struct history {
    std::optional<limit_clock> start;
    std::optional<limit_clock> recovery;
    int failures_after_faults = 0;
    bool has_timed_out_after_faults = false;
  };

  void check_start();
  void check_recovery(sim::sim_time calm);
  void check_run_after_faults();
  [[nodiscard]] bool waits_for_server(sim::guest_phase phase) const;
  /// The last failure of the command since then, or null.
  [[nodiscard]] const guest_ending* failure_since(sim::sim_time since) const;
  /// `cause` is part of a sentence.
  void fail_to_start(std::string cause);
  void give_up_damaged_node();
  [[nodiscard]] sim::sim_time now() const { return of_.link.parts.world.now(); }

  guest_judge::subject of_;
  guest_judge& judge_;
  const health_watch& health_;
  const start_rules& order_;
  sim::guest_stage& stage_ = of_.link.stage;
  sim::fault_history& faults_ = stage_.shared<sim::fault_history>();
  history& history_ = stage_.shared<std::map<std::size_t, history>>()[of_.link.node];
  limit_clock life_{of_.link};  // for a role that runs after the faults
};

}  // namespace atomix::guest
