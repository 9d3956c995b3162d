// SPDX-License-Identifier: Apache-2.0
/// \file Protects the arguments of the command that `lock run` and similar verbs start. CLI11 would
/// split "[a,b]" into a list of two.
#pragma once

#include <string>
#include <vector>

namespace atomix::tools {

/// Marks those arguments of such a command that CLI11 would split. The marked strings in `argv` are
/// valid for as long as the result lives.
[[nodiscard]] std::vector<std::string> mark_lists(int argc, char** argv);
/// Returns `argument` as it was before `mark_lists`.
[[nodiscard]] std::string without_mark(const std::string& argument);

}  // namespace atomix::tools
