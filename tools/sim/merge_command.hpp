// SPDX-License-Identifier: Apache-2.0
/// \file `atomix sim merge`: one verdict for the shards of a campaign.
#pragma once

#include <CLI/CLI.hpp>

namespace atomix::tools {

void add_merge_command(CLI::App& sim, int& exit_code);

}  // namespace atomix::tools
