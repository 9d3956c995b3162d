// SPDX-License-Identifier: Apache-2.0
/// \file A command whose process is forked before the command may begin. So it stays in the current
/// process group and session, even if this process leaves them meanwhile, and inherits no file that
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
  /// Cancels the command if it has not begun.
  ~waiting_command();

  /// Lets the command begin, with the environment variable `name` set to `value`. Does not block:
  /// in a job that is stopped, the command begins when the job continues.
  void begin(const std::string& name, const std::string& value);
  [[nodiscard]] pid_t pid() const { return pid_; }
  /// Returns the errno with which the command failed to start, or 0. Blocks until that is known.
  [[nodiscard]] int start_error() const;

 private:
  pid_t pid_ = 0;
  int gate_ = -1;    // carries name and value; closing it without them cancels the command
  int report_ = -1;  // gives errno if the command could not be started
};

}  // namespace atomix::tools
