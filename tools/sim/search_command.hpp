// SPDX-License-Identifier: Apache-2.0
/// \file The campaigns of `atomix sim` that go on after a failure, and group what they find.
#pragma once

#include "sim/testing/campaign/tested_system.hpp"
#include "sim/testing/plan.hpp"

#include <CLI/CLI.hpp>

#include <optional>
#include <string>
#include <vector>

#include "tools/sim/sim_flags.hpp"

namespace atomix::tools {

struct searched_system {
  testing::tested_system system;
  testing::options how;  ///< its time, sizes, faults and disk
  std::string name;
  std::vector<std::string> known = {};  ///< see `testing::search_options`
  std::string identity = {};            ///< see `system_file`
};

/// Requires: `command` has the option `--system`.
void add_search_options(CLI::App& command, sim_flags& flags);
[[nodiscard]] bool asks_for_groups(const sim_flags& flags);
/// Sets what the flags say of the seeds, the plan and shrinking.
void apply_flags(const sim_flags& flags, std::optional<seed_range> seeds, testing::options& how);
/// Returns the exit code.
[[nodiscard]] int search_system(
    const sim_flags& flags,
    const CLI::App& command,
    searched_system what,
    std::optional<seed_range> seeds);

}  // namespace atomix::tools
