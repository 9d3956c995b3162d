// SPDX-License-Identifier: Apache-2.0
/// \file The stack of a guest, for people.
#pragma once

#include "sim/guest/tracing/tracee.hpp"

#include <string>

namespace atomix::guest {

/// Returns an indented line for each of the innermost functions. The lines have no addresses of
/// memory, so they are equal in each play.
[[nodiscard]] std::string call_stack_of(const tracee& guest);

}  // namespace atomix::guest
