// SPDX-License-Identifier: Apache-2.0
/// \file A command in a process that is there before the command may begin: it stays in the process
/// group and session of this one, even if this one leaves them meanwhile, and inherits no file that
/// is opened later.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace atomix::tools {

class waiting_command {
 public:
  /// Starts the process. It is killed when this one ends. Once the command begins, it sends its
  /// process id to `announce_to` (`watchdog_link::send`). Requires: this process has no other
  /// threads yet; `command` is not empty.
  waiting_command(const std::vector<std::string>& command, int announce_to);
  waiting_command(const waiting_command&) = delete;
  waiting_command& operator=(const waiting_command&) = delete;
  /// A command that has not begun never will.
  ~waiting_command();

  /// Begins, with `value` for the environment's variable `name`. Does not wait for anything: in a
  /// job that is stopped, the command begins when the job continues.
  void begin(const std::string& name, const std::string& value);
  [[nodiscard]] pid_t pid() const { return pid_; }
  /// Why the command could not be started (errno), 0 if it could. Waits until that is known.
  [[nodiscard]] int start_error() const;

 private:
  pid_t pid_ = 0;
  int gate_ = -1;    // takes name and value; closed without them: the command is not wanted
  int report_ = -1;  // gives errno if the command could not be started
};

}  // namespace atomix::tools
