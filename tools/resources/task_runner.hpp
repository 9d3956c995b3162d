// SPDX-License-Identifier: Apache-2.0
/// \file `atomix tasks work NAME -- COMMAND`: runs the command for one task after the other.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/cli/call.hpp"

namespace atomix::tools {

struct task_runner_arguments : call_arguments {
  std::vector<std::string> command;
  std::uint64_t count = 0;  ///< ends after this many tasks; 0: only by a signal
};

/// The command has the task on its standard input, and its number and try in ATOMIX_TASK and
/// ATOMIX_TRY. Exit code 0: the task is done. SIGINT and SIGTERM end the command; a task that it
/// does not finish then is tried again. Call it before the process has threads.
[[nodiscard]] int run_tasks(const task_runner_arguments& a);

}  // namespace atomix::tools
