// SPDX-License-Identifier: Apache-2.0
/// \file `atomix sim --system FILE`: unmodified programs under simulated faults.
#pragma once

#include <CLI/CLI.hpp>

#include <optional>

#include "tools/sim/sim_flags.hpp"
#include "tools/sim/sim_text.hpp"

namespace atomix::tools {

/// Adds --system, and the options that only it has. Requires: `command` has its other options.
void add_system_options(CLI::App& command, sim_flags& flags);
/// Returns the exit code. `seeds` is absent without --seeds.
[[nodiscard]] int run_system(
    const sim_flags& flags, const CLI::App& command, std::optional<seed_range> seeds);

}  // namespace atomix::tools
