// SPDX-License-Identifier: Apache-2.0
/// \file Formats the call stack of a node's code.
#pragma once

#include <string>

namespace atomix::testing {

/// Returns one line for each function, from the one that contains `return_address` down to the
/// simulator's frames.
/// The text has no addresses, so it is the same in each run of a seed.
[[nodiscard]] std::string call_stack_from(const void* return_address);

}  // namespace atomix::testing
