// SPDX-License-Identifier: Apache-2.0
/// \file The command that runs a member. Its options come from flags, the environment and a file,
/// in this order of precedence.
#pragma once

#include "resources/host/machine_registry.hpp"

#include <CLI/CLI.hpp>

namespace atomix::server {

inline constexpr const char* command_description =
    "Run a member of a cluster until SIGTERM or SIGINT. Options come from flags, else from\n"
    "ATOMIX_* variables, else from the file, else from the defaults";

/// Gives `command` its options, and a callback that runs the member and then sets `exit_code`.
void define_command(CLI::App& command, resources::machine_registry machines, int& exit_code);

}  // namespace atomix::server
