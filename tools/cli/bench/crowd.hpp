// SPDX-License-Identifier: Apache-2.0
/// \file `atomix bench crowd`: many clients hold a lock each, while the user stops the leader.
#pragma once

#include "tools/cli/arguments.hpp"

namespace atomix::tools {

void add_crowd_bench(CLI::App& noun, int& exit_code);

}  // namespace atomix::tools
