// SPDX-License-Identifier: Apache-2.0
/// \file `atomix sim` for our cluster.
#pragma once

#include "tools/sim/commands.hpp"

namespace atomix::tools {

[[nodiscard]] built_in_system our_cluster();

}  // namespace atomix::tools
