// SPDX-License-Identifier: Apache-2.0
/// \file Runs the health check of a node: after each start until it passes, and after the faults.
#pragma once

#include "sim/guest/roles/side_command.hpp"

#include <optional>
#include <string>

namespace atomix::guest {

/// Lives as long as one life of a node, and longer than its kernel.
class health_watch {
 public:
  health_watch(const guest_judge::subject& of, guest_judge& judge) : of_(of), judge_(judge) {}

  void on_start();
  /// Judges a check that has ended, and starts one that is due. Needs a running guest.
  void advance();
  void on_end_of_guest() { probe_.reset(); }

  /// Whether the node has no health check, or that has passed since the faults ended.
  [[nodiscard]] bool has_recovered() const {
    return of_.role.options.health.command.empty() || has_passed_in_calm_;
  }
  /// Describes the last check if it has failed, beginning with a space.
  [[nodiscard]] const std::string& last_failure() const { return last_failure_; }

 private:
  [[nodiscard]] sim::sim_time now() const { return of_.link.parts.world.now(); }
  void plan_next();
  void on_end(const side_command& probe, int status);

  guest_judge::subject of_;
  guest_judge& judge_;
  std::optional<side_command> probe_;
  sim::sim_time started_at_ = 0;
  sim::sim_time next_at_ = 0;
  bool has_passed_in_calm_ = false;
  std::string last_failure_;
};

}  // namespace atomix::guest
