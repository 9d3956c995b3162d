// SPDX-License-Identifier: Apache-2.0
/// \file Decides which crashes, exits and hangs of a guest fail the run, and which give a warning.
#pragma once

#include "sim/guest/roles/caller.hpp"
#include "sim/guest/roles/crash_reports.hpp"
#include "sim/guest/roles/guest_log.hpp"
#include "sim/guest/scheduler/kernel.hpp"
#include "sim/world/nodes/fault_history.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

inline constexpr const char* answer_check = "guests answer their calls";

/// Lives as long as one life of a node. The functions that begin with `on_` need a running guest.
class guest_judge {
 public:
  /// The parts of the node that it looks at. They outlive it.
  struct subject {
    context& node;
    const role_settings& role;
    const sim::guest_link& link;
    guest_log& log;
    const std::unique_ptr<kernel>& guest;  ///< null while no guest runs
    const std::optional<caller>& calls;    ///< empty if the role has no calls
  };

  explicit guest_judge(const subject& of) : of_(of) {}

  /// Fails the run, and shows the last output of the guest. Only the first failure counts.
  /// `line`, without its numbers, tells apart the failures of one claim.
  void fail(const std::string& claim, const std::string& sentence, const std::string& line = {});
  /// Like `fail`, without the output of the guest.
  void fail_briefly(
      const std::string& claim, const std::string& sentence, const std::string& line = {});
  /// A fault has ended the node, so nothing that the guest does from now on is a failure.
  void close() { is_closed_ = true; }
  [[nodiscard]] bool is_closed() const { return is_closed_; }

  /// For a line that the guest has sent to a file or a pipe, as its standard error.
  void look_for_crash(const std::string& line);
  void on_log_line(const std::string& line);
  void on_crash(const std::string& text);
  void on_exit_of_process(int code);
  void on_deadlock();
  void on_timeout();
  /// The guest could not bind this port, because a closed connection still holds it.
  void on_held_port(std::uint16_t port);
  /// Returns true if the run goes on without this guest. Otherwise it has ended as unknown.
  [[nodiscard]] bool on_spin(const std::string& stack);
  /// The command has ended, with this status of `wait`.
  void on_exit(int status);
  /// Whether it has met a held port since the last call. That excuses its failure, for a time that
  /// `check_progress` limits.
  [[nodiscard]] bool take_excuse() { return std::exchange(has_met_held_port_, false); }
  /// It has failed, and was not asked to stop. Returns false if it is not to be started again.
  [[nodiscard]] bool on_failure(int status);
  /// Notes the phase that the node has reached, and fails the run if that is overdue.
  void check_progress();

 private:
  void fail_at(
      const std::string& claim,
      const std::string& sentence,
      const std::string& place,
      const std::string& line);
  [[nodiscard]] std::string last_output(const std::string& claim) const;
  [[nodiscard]] bool may_give_up() const;
  [[nodiscard]] std::string stacks() const;
  /// Fails the run because the node has never been ready. `cause` is part of a sentence.
  void fail_to_start(std::string cause);
  void warn(const std::string& sentence) const { of_.link.parts.system.on_warning(sentence); }

  subject of_;
  sim::fault_history& faults_ = of_.link.stage.shared<sim::fault_history>();
  panic_watch panics_;
  bool has_told_deadlock_ = false;
  bool has_met_held_port_ = false;
  bool is_closed_ = false;
};

}  // namespace atomix::guest
