// SPDX-License-Identifier: Apache-2.0
/// \file The work of a command: the command itself and what it started, for as long as that runs.
#pragma once

#include <sys/types.h>

#include <utility>
#include <vector>

#include "tools/cli/os/process_tree.hpp"

namespace atomix::tools {

/// Lets this process adopt descendants whose parent ends, so that it can find and await them.
void adopt_orphans();

/// A process group cannot identify the work: a command shares the group of the shell's job, with
/// the shell itself if that is a script, and may start jobs of its own. A process that has started
/// its own session is a daemon, and no part of the work.
class command_work {
 public:
  /// `ancestor` has started the command and adopts orphans; `session` is where the command began.
  /// The children `others` of `ancestor` are not part of the work.
  command_work(pid_t ancestor, pid_t session, pid_t command, std::vector<pid_t> others = {})
      : ancestor_(ancestor), session_(session), command_(command), others_(std::move(others)) {}

  [[nodiscard]] bool is_running() const { return !processes().empty(); }
  /// Whether every process of the work is stopped, as after Ctrl-Z.
  [[nodiscard]] bool is_stopped() const;
  /// Sends a signal to every process of the work. Stopped processes are continued, so that they see
  /// it.
  void signal(int number) const;

 private:
  [[nodiscard]] std::vector<process_entry> processes() const;

  pid_t ancestor_;
  pid_t session_;
  pid_t command_;
  std::vector<pid_t> others_;
};

}  // namespace atomix::tools
