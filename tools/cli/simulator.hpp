// SPDX-License-Identifier: Apache-2.0
/// \file `atomix sim` and `atomix check` live in a program of their own, `atomix-sim`, next to this
/// one: its cluster is built from the same sources with fault points and planted bugs compiled in,
/// which no program of production contains.
#pragma once

#include <CLI/CLI.hpp>

namespace atomix::tools {

/// Lists the commands of the simulator in the help text.
void list_simulator_commands(CLI::App& app);

/// Whether the arguments name a command of the simulator.
[[nodiscard]] bool is_for_simulator(int argc, char** argv);

/// Replaces this process with the simulator. If that is missing, prints an error and returns 255.
[[nodiscard]] int become_simulator(char** argv);

}  // namespace atomix::tools
