// SPDX-License-Identifier: Apache-2.0
/// \file The start of a program, and the parsing of its arguments.
#pragma once

#include <CLI/CLI.hpp>

namespace atomix {

/// Makes a write to a closed pipe, connection or standard file an error that can be handled. Call
/// it before the program opens any file.
void prepare_process();

/// Sets the layout of the help and of errors. Call it before commands are added, which inherit it.
void set_layout(CLI::App& app);

/// Parses the arguments, which runs the callback of the chosen command. That sets `exit_code`.
/// Returns the exit code of the program, which also covers wrong usage and lost output.
[[nodiscard]] int parse_and_run(
    CLI::App& app, int argc, const char* const* argv, const int& exit_code);

}  // namespace atomix
