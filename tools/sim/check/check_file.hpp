// SPDX-License-Identifier: Apache-2.0
/// \file The check of one file. What was not checked as the file has it makes the verdict unknown.
#pragma once

#include "actors/history/value.hpp"

#include <absl/status/status.h>

#include <optional>
#include <string>
#include <vector>

#include "tools/sim/check/check_flags.hpp"

namespace atomix::tools {

/// Errors: invalid_argument – an option would have no effect on any of these models.
[[nodiscard]] absl::Status check_options_apply(
    const check_flags& flags, const std::vector<std::string>& models);

/// Prints the verdicts, and returns the exit code. `page_path` is empty without --report.
[[nodiscard]] int check_file(
    const check_flags& flags,
    const std::optional<checker::value>& initial,
    const std::string& path,
    const std::string& page_path);

}  // namespace atomix::tools
