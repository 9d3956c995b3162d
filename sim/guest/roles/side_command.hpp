// SPDX-License-Identifier: Apache-2.0
/// \file One command that runs on a node beside its guest.
#pragma once

#include "sim/guest/roles/verdicts/guest_judge.hpp"
#include "sim/guest/roles/verdicts/limit_clock.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

/// Whether the node's guest runs, is ready, and has not been asked to stop.
[[nodiscard]] inline bool is_up(const guest_judge::subject& of) {
  return of.guest != nullptr && of.guest->is_main_command_alive() && of.log.is_ready()
         && !of.node.stopping();
}

/// It must not outlive the guest.
class side_command {
 public:
  /// Starts it. The trace shows its output after `name`, which no other running command has.
  side_command(
      const guest_judge::subject& of, guest_judge& judge, std::string name, const std::string& text)
      : of_(of),
        name_(std::move(name)),
        output_(
            std::make_shared<line_output>(
                "/dev/pts/0",
                [&log = of.log, &judge, name = name_](const std::string& line) {
                  log.on_line_of(name, line);
                  judge.on_log_line(line, guest_judge::source::side_command);
                })),
        id_(of.guest->start_beside(text, output_)) {}

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] sim::sim_time began() const { return clock_.began(); }
  [[nodiscard]] bool has_run_for(std::chrono::nanoseconds time) const {
    return clock_.has_passed(time);
  }
  /// Returns the status of `wait`, once it has ended.
  [[nodiscard]] std::optional<int> status() const { return of_.guest->status_of(id_); }
  /// Whether `kill` has ended it.
  [[nodiscard]] bool was_killed() const { return was_killed_; }
  void kill() {
    was_killed_ = was_killed_ || !status();
    of_.guest->kill(id_);
  }
  /// Call this at its end. Returns its last lines.
  [[nodiscard]] output_tail finish() const {
    output_->finish_line();
    return of_.log.on_end_of(name_);
  }

 private:
  guest_judge::subject of_;
  std::string name_;
  limit_clock clock_{of_.link};
  std::shared_ptr<line_output> output_;
  pid_t id_;
  bool was_killed_ = false;
};

}  // namespace atomix::guest
