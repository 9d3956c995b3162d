// SPDX-License-Identifier: Apache-2.0
/// \file The commands of the simulator's two programs.
#pragma once

#include <CLI/CLI.hpp>

#include <functional>
#include <optional>

#include "tools/sim/sim_flags.hpp"

namespace atomix::tools {

/// The system that `atomix sim` tests without `--system`.
struct built_in_system {
  /// Adds the options that only this system takes. They exclude `--system`.
  std::function<void(CLI::App& command, sim_flags&)> add_options;
  /// Returns the exit code.
  std::function<int(const sim_flags&, const CLI::App& command, std::optional<seed_range>)> run;
};

void add_sim_command(CLI::App& app, int& exit_code, const std::optional<built_in_system>& ours);
void add_check_command(CLI::App& app, int& exit_code);
void add_torture_command(CLI::App& app, int& exit_code);

/// Runs the command that the arguments name, of those that `add_commands` adds, and returns the
/// exit code.
[[nodiscard]] int run_command(
    int argc, char** argv, const std::function<void(CLI::App&, int& exit_code)>& add_commands);

}  // namespace atomix::tools
