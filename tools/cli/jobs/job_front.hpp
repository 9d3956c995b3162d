// SPDX-License-Identifier: Apache-2.0
/// \file What a shell sees of a command that needs a keeper, a process that holds a lock for it:
///
///   shell -- front -- keeper -- command -- what it starts
///
/// Front and command are in the job's process group, as if the shell had started the command
/// itself: terminal, Ctrl-C, Ctrl-Z, `fg` and pipelines work as the kernel does it. The keeper has
/// a session of its own, so that it works on while the job is stopped. Front and keeper watch each
/// other; if one is killed or stopped, the other kills the command.
#pragma once

#include "command_line/output.hpp"

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "tools/cli/jobs/waiting_command.hpp"
#include "tools/cli/jobs/watchdog_link.hpp"

namespace atomix::tools {

/// What the keeper works with.
struct keeper_parts {
  watchdog_link& front;  ///< delivers signals for the command; `beat` is due once that has begun
  waiting_command& command;  ///< the keeper's child
  pid_t job_session = 0;     ///< the session in which the command begins
};

/// Runs `keep` in a process of its own and returns its result once that process has ended; 75 if
/// the keeper was killed or stopped for `timeout` while the command ran, `failed` if it was
/// killed before. The keeper says when the
/// work has ended (`work_has_ended`). Signals for this process are passed to it. If Ctrl-C ended
/// the command, this process ends by SIGINT, so that a shell ends its script.
/// Requires: this process has no other threads yet.
[[nodiscard]] int run_with_keeper(
    const std::vector<std::string>& command,
    std::chrono::milliseconds timeout,
    const std::function<int(const keeper_parts&)>& keep,
    int failed = exit_failed);

/// The word that the keeper sends when the work has ended. The front then expects no more beats.
inline constexpr int work_has_ended = std::numeric_limits<int>::max();

}  // namespace atomix::tools
