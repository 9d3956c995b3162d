// SPDX-License-Identifier: Apache-2.0
/// \file Judges the uncaught exceptions that end a thread or a process, but not the node's command.
#pragma once

#include "sim/guest/roles/verdicts/crash_reports.hpp"
#include "sim/guest/roles/verdicts/guest_judge.hpp"

#include <map>
#include <string>
#include <vector>

namespace atomix::guest {

/// Lives as long as one life of a node. Its functions need a running guest.
class exception_watch {
 public:
  exception_watch(const guest_judge::subject& of, guest_judge& judge) : of_(of), judge_(judge) {}

  /// These two are for the callbacks of the kernel.
  void on_line(const std::string& line);
  void on_exit_of_process(int code);
  /// Call this at each turn. It judges the exceptions whose reports are complete.
  void check();
  /// The command has ended, with this status of `wait`.
  void on_exit(int status);

 private:
  /// With the circumstances at its start, because it is judged a little later.
  struct uncaught {
    printed_report report;
    pid_t process = 0;
    bool ends_process = false;
    bool is_excused = false;  ///< whatever its type is
    bool is_disturbed = false;
    bool was_ready = false;
  };
  /// Each process has its own, so the lines of others do not mix with its reports.
  struct process_output {
    report_reader reader;
    bool awaits_traceback = false;  ///< Python has named a thread that fails
    /// The report of its last exception in `open_`, which may still grow. It belongs to `reader`.
    const printed_report* growing = nullptr;
  };

  /// Returns null unless a process of the node's command has caused the callback.
  [[nodiscard]] const process* running_process() const;
  [[nodiscard]] uncaught* last_of(pid_t id);
  void on_report(const process& of, process_output& output, const printed_report& begun);
  void add(const printed_report& report, pid_t id, bool ends_process);
  void judge(const uncaught& one);

  guest_judge::subject of_;
  guest_judge& judge_;
  std::map<pid_t, process_output> outputs_;
  std::vector<uncaught> open_;  // not judged yet
};

}  // namespace atomix::guest
