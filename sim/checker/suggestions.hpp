// SPDX-License-Identifier: Apache-2.0
/// \file What would change the verdict of a history: another initial value, or other rules.
#pragma once

#include "sim/checker/check.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace atomix::checker {

/// Quoted for a POSIX shell.
[[nodiscard]] std::string for_shell(std::string_view argument);

/// Registers often hold something at first that histories do not tell. A sentence with the value
/// for --init, which reads it back; empty if none explains everything.
[[nodiscard]] std::string suggest_initial_value(
    const history& h,
    const check_report& report,
    const std::string& model_name,
    const search_limits& limits);

/// The verdict of a history by the other of the two readings (`dialects.hpp`).
struct other_reading {
  verdict answer = verdict::unknown;
  std::string options;      ///< of `atomix check`, which select that reading
  std::string explanation;  ///< if it is invalid
};

/// Checks an invalid history by Knossos' rules, and a valid one by the strict rules. Nothing if
/// that gives the same verdict, or none within `limits`. Requires: `answer` is the verdict of `h`.
[[nodiscard]] std::optional<other_reading> verdict_of_other_reading(
    history h, verdict answer, model& m, const search_limits& limits);

}  // namespace atomix::checker
