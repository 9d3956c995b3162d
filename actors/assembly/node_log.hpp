// SPDX-License-Identifier: Apache-2.0
/// \file The lines of the operator's log about leaders and members.
#pragma once

#include "actors/node/node.hpp"

#include <string>

namespace atomix::actors {

/// Sets the functions of `parts` that name members, and that log. `me` is this member's name.
/// Requires: `parts.log` and `parts.view` are set.
void add_node_log(node_parts& parts, const std::string& me);

}  // namespace atomix::actors
