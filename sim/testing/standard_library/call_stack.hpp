// SPDX-License-Identifier: Apache-2.0
/// \file The stack of a node's code, for people.
#pragma once

#include <string>

namespace atomix::testing {

/// One function a line, from the one that has `return_address` down to the simulator's frames.
/// The text has no addresses, so it is the same in each play of a seed.
[[nodiscard]] std::string call_stack_from(const void* return_address);

}  // namespace atomix::testing
