// SPDX-License-Identifier: Apache-2.0
/// \file Protects the arguments of the command that `lock run` and similar verbs start. CLI11 would
/// take its options for ours, and split "[a,b]" into a list of two.
#pragma once

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

namespace atomix::tools {

/// Returns the program's name and arguments as CLI11 must get them. If the verb runs a command,
/// `--` comes before that command, and the arguments that CLI11 would split are marked.
[[nodiscard]] std::vector<std::string> protect_command(
    const CLI::App& app, int argc, const char* const* argv);
/// Returns an argument of the command as it was before `protect_command`.
[[nodiscard]] std::string without_mark(const std::string& argument);

}  // namespace atomix::tools
