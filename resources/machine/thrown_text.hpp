// SPDX-License-Identifier: Apache-2.0
/// \file Describes an exception that a user's code has thrown.
#pragma once

#include <string>

namespace atomix::resources {

/// Type and text of the exception that is being handled, such as "std::out_of_range: map::at" or
/// "int"; at most 1,000 bytes. Rethrows what nothing may survive: lack of memory, the cancellation
/// of a thread, and a broken invariant in the simulator. Requires: called in a `catch` block.
[[nodiscard]] std::string text_of_exception();

}  // namespace atomix::resources
