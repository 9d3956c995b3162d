// SPDX-License-Identifier: Apache-2.0
/// \file The made-up files of a node: /proc, /sys, /dev, and some of /etc.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

namespace atomix::guest {

inline constexpr word memory_of_node = word{4} << 30U;

/// Mounts them in the node's tree.
void mount_invented_files(node_state& node);

}  // namespace atomix::guest
