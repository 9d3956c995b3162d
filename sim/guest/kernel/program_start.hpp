// SPDX-License-Identifier: Apache-2.0
/// \file What `execve` does.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <string>
#include <vector>

namespace atomix::guest {

/// Gives the thread a new real process, which runs the program or script at `path`.
/// Throws `call_error`, and then nothing has changed.
void start_program(
    thread& caller,
    std::string path,
    std::vector<std::string> arguments,
    const std::vector<std::string>& environment);
/// Like `start_program`, for a command of the node's setup.
void start_command(thread& caller, const std::string& command);

}  // namespace atomix::guest
