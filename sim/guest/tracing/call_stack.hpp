// SPDX-License-Identifier: Apache-2.0
/// \file The stack of a guest, for people.
#pragma once

#include "sim/guest/tracing/tracee.hpp"

#include <string>

namespace atomix::guest {

/// Returns an indented line for each function, the innermost first, up to 200. The lines have no
/// addresses of memory, so they are equal in each run.
[[nodiscard]] std::string call_stack_of(const tracee& guest);
/// Cuts a text that ends with such lines after 16 of them.
[[nodiscard]] std::string innermost_frames(const std::string& stack);

}  // namespace atomix::guest
