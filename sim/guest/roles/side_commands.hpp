// SPDX-License-Identifier: Apache-2.0
/// \file The commands that run on a node beside its guest: the actions of its role, its setup and
/// its check.
#pragma once

#include "sim/guest/roles/side_command.hpp"

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>

namespace atomix::guest {

/// Lives as long as one life of a node, and longer than its kernel.
class side_commands {
 public:
  side_commands(const guest_judge::subject& of, guest_judge& judge) : of_(of), judge_(judge) {}

  /// Queues an action for `start_due`. Returns null, or why the node does not take it.
  [[nodiscard]] const char* add_action(const std::string& name);

  // These two need a running guest.
  void start_due();
  /// Judges the commands that have ended, and kills actions that take too long.
  void collect();

  /// Notes that the node has settled, or fails the run if its setup or check is overdue.
  void check_progress();
  /// The guest has ended, and the commands with it. A setup or check runs again with the next one.
  void on_end_of_guest() { running_.clear(); }
  /// Returns how many actions have succeeded and failed since the last call, if any have.
  [[nodiscard]] std::map<std::string, std::uint64_t> take_counts();

 private:
  enum class purpose : std::uint8_t { action, setup, check };
  struct command {
    purpose kind = purpose::action;
    std::string name;
    std::string text;
    std::optional<side_command> started = {};
  };

  [[nodiscard]] sim::sim_time now() const { return of_.link.parts.world.now(); }
  [[nodiscard]] bool is_up() const { return guest::is_up(of_); }
  void on_end(purpose kind, const side_command& one, int status);
  void on_failed_action(const side_command& one, const std::string& words) const;

  guest_judge::subject of_;
  guest_judge& judge_;
  std::list<command> running_;
  sim::sim_time next_setup_at_ = 0;
  std::string last_failure_;  // of the setup, with its output
  failure_place place_of_failure_;
  std::map<std::string, std::uint64_t> counts_;
};

}  // namespace atomix::guest
