// SPDX-License-Identifier: Apache-2.0
/// \file `atomix sim --system FILE --search`, and the other campaigns that go on after a failure.
#pragma once

#include "sim/testing/system_file.hpp"

#include <CLI/CLI.hpp>

#include <optional>

#include "tools/sim/sim_campaign.hpp"
#include "tools/sim/sim_text.hpp"

namespace atomix::tools {

/// Requires: `command` has --system, and its other options.
void add_search_options(CLI::App& command, sim_flags& flags);
/// Whether the flags or the file ask for a campaign that goes on after a failure.
[[nodiscard]] bool asks_for_search(const sim_flags& flags, const guest::system_file& file);
/// Returns the exit code. `seeds` is absent without --seeds.
[[nodiscard]] int search_system(
    const sim_flags& flags, const guest::system_file& file, std::optional<seed_range> seeds);

}  // namespace atomix::tools
