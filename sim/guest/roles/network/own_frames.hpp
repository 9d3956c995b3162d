// SPDX-License-Identifier: Apache-2.0
/// \file Finds the user's own code in a stack. Runtimes, standard libraries, and the functions by
/// which a program asserts or gives up are the same for many bugs, so they do not count.
#pragma once

#include "sim/guest/roles/verdicts/crash_reports.hpp"

#include <string>

namespace atomix::guest {

/// What stands for a stack that has no frame of the user.
enum class foreign_stack : std::uint8_t { nothing, innermost };

/// Returns the innermost such function in a text of `describe_with_stack`. The name is the same in
/// each run. A function without a symbol is named by its file and offset.
[[nodiscard]] std::string own_frame_in(const std::string& stack, foreign_stack otherwise);
/// The same for the stack in a report; empty if it has none. Of an exception with causes, the last
/// cause counts.
[[nodiscard]] std::string own_frame_in(const printed_report& report);
/// Returns the statement by which that function has asserted or raised, or else the number of its
/// line. It is empty for other failures, because one bug may cause those at many lines.
[[nodiscard]] std::string own_assertion_in(const printed_report& report);

}  // namespace atomix::guest
