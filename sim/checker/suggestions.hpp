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

/// Registers often have an initial value that the history does not record. Returns one that
/// explains the history, if it finds one.
[[nodiscard]] std::optional<value> suggest_initial_value(
    const history& h,
    const check_report& report,
    const std::string& model_name,
    const search_limits& limits);

/// Returns a sentence that suggests `initial` for --init.
[[nodiscard]] std::string sentence_about(const value& initial);

/// Whether the meaning of nil (`nil_result`) may matter to a verdict on `h`.
[[nodiscard]] bool has_nil_results(const history& h, const model& m);

/// The verdict of a history by the other of the two readings (`dialects.hpp`).
struct other_reading {
  verdict answer = verdict::unknown;
  std::string options;      ///< the options of `atomix check` that select this reading
  std::string explanation;  ///< if it is invalid
};

/// Checks an invalid history by Knossos' rules, and a valid one by the strict rules. Returns
/// nothing if that gives the same verdict, or none within `limits`.
/// Requires: `answer` is the verdict of `h`.
[[nodiscard]] std::optional<other_reading> verdict_of_other_reading(
    history h, verdict answer, model& m, const search_limits& limits);

}  // namespace atomix::checker
