// SPDX-License-Identifier: Apache-2.0
/// \file Starting programs, without a shell.
#pragma once

#include <absl/status/statusor.h>
#include <sys/types.h>

#include <string>
#include <vector>

namespace atomix::tools {

struct child_setup {
  std::vector<std::string> command;      ///< program, looked up in PATH, and its arguments
  std::vector<std::string> environment;  ///< "NAME=text", added to this process's
  std::string output;                    ///< file for both outputs, appended to; empty: inherited
  int input = -1;                        ///< becomes the child's standard input; -1: inherited
  int output_file = -1;                  ///< becomes the child's standard output; -1: see `output`
  bool own_group = false;                ///< the child leads a process group of its own
  bool keeps_no_files = false;           ///< the child inherits only the standard descriptors
};

/// Starts the program. It is killed when the thread that called this ends; its signals are
/// as this process found them. Errors: not_found and others, if it could not be executed.
[[nodiscard]] absl::StatusOr<pid_t> start_child(const child_setup& setup);

/// Returns the exit code as a shell reports it: 128 + signal if a signal ended the process.
[[nodiscard]] int exit_code_of(int wait_status);

}  // namespace atomix::tools
