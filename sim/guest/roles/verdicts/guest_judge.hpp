// SPDX-License-Identifier: Apache-2.0
/// \file Decides which crashes, exits and hangs of a guest fail the run, and which give a warning.
#pragma once

#include "sim/guest/roles/caller.hpp"
#include "sim/guest/roles/guest_log.hpp"
#include "sim/guest/roles/verdicts/crash_reports.hpp"
#include "sim/guest/roles/verdicts/failure_places.hpp"
#include "sim/guest/scheduler/kernel.hpp"
#include "sim/world/nodes/fault_history.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

inline constexpr const char* answer_check = "guests answer their calls";
inline constexpr const char* crash_check = "guests do not crash";
inline constexpr const char* never_check = "output that must never come";
inline constexpr const char* recovery_check = "guests recover";
inline constexpr const char* claim_of_checks = "the check passes";

/// How a process has failed.
struct guest_ending {
  failure_place place;
  std::string words = {};   ///< such as "exits with code 1"
  std::string report = {};  ///< its message and stack; it is empty, or begins with a line break
  bool has_output = false;  ///< `report` also shows the last output
  sim::sim_time at = 0;
};

/// The failures of a node's command, through all lives of the node.
struct endings_of_node {
  std::optional<guest_ending> last;
  bool is_failing_to_start = false;  ///< it has not been ready since then
  /// A failed start that no fault explains. If the node never gets ready, that is the finding.
  std::optional<guest_ending> unexplained_start;
  std::optional<sim::sim_time> last_exit;  ///< also one without an error
  std::optional<sim::sim_time> first_start;
};
/// By node. The guests of a run share one.
using guest_endings = std::map<std::size_t, endings_of_node>;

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
  enum class source : std::uint8_t { command, side_command };

  explicit guest_judge(const subject& of);

  /// Fails the run, and shows the last output of the guest. Only the first failure counts.
  /// `line`, without its numbers, tells apart the failures of one claim.
  void fail(const std::string& claim, const std::string& sentence, const std::string& line = {});
  /// Like `fail`, for the end of a process.
  void fail_for(const std::string& claim, const std::string& sentence, const guest_ending& ending);
  /// Like `fail`, without the output of the guest.
  void fail_briefly(
      const std::string& claim, const std::string& sentence, const failure_place& place = {});
  /// Like `fail_for`, unless a missing system call is the cause. Needs a running guest.
  void fail_for_crash(const std::string& sentence, const guest_ending& ending);
  /// A fault has ended the node, so nothing that the guest does from now on is a failure.
  void close() { is_closed_ = true; }
  [[nodiscard]] bool is_closed() const { return is_closed_; }
  [[nodiscard]] std::string stacks() const;

  void on_start() {
    readers_.clear();
    if (!endings_.first_start) endings_.first_start = now();
  }
  void on_ready();
  /// For a line that the guest has sent to a file or a pipe, as its standard error.
  void look_for_crash(const std::string& line, source from = source::command);
  void on_log_line(const std::string& line, source from = source::command);
  void on_crash(const std::string& text);
  void on_exit_of_process(int code);
  void on_deadlock();
  /// Whether a fault may be the reason why the open call has no answer.
  [[nodiscard]] bool is_timeout_explained() const;
  void on_timeout();
  /// The guest could not bind this port, because a closed connection still holds it.
  void on_held_port(std::uint16_t port);
  /// Returns true if the run goes on without this guest. Otherwise it has ended as unknown.
  [[nodiscard]] bool on_spin(const std::string& stack);
  /// The command has ended, with this status of `wait`.
  void on_exit(int status);
  /// A setup or check has just failed with this status, after `since`. Returns how, or nothing if
  /// it lacks a system call. The run has then ended as unknown.
  [[nodiscard]] std::optional<guest_ending> on_failed_side_command(int status, sim::sim_time since);
  /// Whether it has met a held port since the last call. That excuses its failure, for a time that
  /// `progress_watch` limits.
  [[nodiscard]] bool take_excuse() { return std::exchange(has_met_held_port_, false); }
  /// Whether the command or a thread has ended with an error that only a fault nearby has excused.
  [[nodiscard]] bool has_excused_exit() const { return has_excused_exit_; }
  void note_excused_exit() { has_excused_exit_ = true; }
  /// Whether its disk excuses any exit. This and the next need a running guest.
  [[nodiscard]] bool may_give_up() const;
  /// Whether a fault may be the reason for a lost connection or a timeout.
  [[nodiscard]] bool may_be_disturbed() const;

 private:
  [[nodiscard]] sim::sim_time now() const { return of_.link.parts.world.now(); }
  [[nodiscard]] sim::host_id host() const {
    return of_.link.parts.network.paths().find(of_.node.name());
  }
  [[nodiscard]] guest_ending ending_of(int status, source from, sim::sim_time since);
  /// Ends the run as unknown, and returns true, if a call that is not modelled is the cause.
  bool blames_missing_call(const guest_ending& ending);
  [[nodiscard]] std::string last_output(const std::string& claim) const;
  [[nodiscard]] bool is_mere_client() const;
  [[nodiscard]] bool may_have_lost_peer() const;
  [[nodiscard]] bool is_exit_explained();
  void fail_for_exit(const guest_ending& ending);
  void warn(const std::string& sentence) const { of_.link.parts.system.on_warning(sentence); }

  subject of_;
  sim::fault_history& faults_ = of_.link.stage.shared<sim::fault_history>();
  endings_of_node& endings_ = of_.link.stage.shared<guest_endings>()[of_.link.node];
  std::map<source, report_reader> readers_;
  bool has_told_deadlock_ = false;
  bool has_met_held_port_ = false;
  bool has_excused_exit_ = false;
  bool is_closed_ = false;
};

}  // namespace atomix::guest
