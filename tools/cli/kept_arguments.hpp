// SPDX-License-Identifier: Apache-2.0
/// \file Keeps the arguments of a command that `lock run` and its like start as they were given:
/// where an option may have several values, CLI11 takes "[a,b]" for a list of two.
#pragma once

#include <string>
#include <vector>

namespace atomix::tools {

/// Marks what CLI11 would take for a list among the arguments of such a command. The marked ones
/// live as long as the result.
[[nodiscard]] std::vector<std::string> mark_lists(int argc, char** argv);
/// An argument as it was before `mark_lists`.
[[nodiscard]] std::string without_mark(const std::string& argument);

}  // namespace atomix::tools
