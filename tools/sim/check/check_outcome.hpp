// SPDX-License-Identifier: Apache-2.0
/// \file What `atomix check` says about a history, or about its operations of one model.
#pragma once

#include "sim/checker/history/verdict.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "tools/sim/check/check_flags.hpp"

namespace atomix::tools {

struct check_outcome {
  std::string source;
  checker::verdict answer = checker::verdict::unknown;
  std::string summary = {};  ///< stands in parentheses behind the verdict
  std::string details = {};  ///< whole lines of text
  /// All that `summary` and `details` say.
  nlohmann::ordered_json fields = nlohmann::ordered_json::object();
  std::vector<std::string> reasons = {};   ///< why the answer is unknown, with the remedies
  std::vector<std::string> warnings = {};  ///< what is suspect, but changes no answer

  /// Makes the answer unknown.
  void doubt(std::string why) {
    answer = checker::verdict::unknown;
    reasons.push_back(std::move(why));
  }
};

[[nodiscard]] check_outcome unknown_outcome(
    std::string source, std::optional<std::size_t> operations, std::string why);

/// Returns the lines that `tell` prints on standard output.
[[nodiscard]] std::string output_of(const check_flags& flags, const check_outcome& outcome);
/// Prints the outcome as text or JSON, and returns its exit code.
[[nodiscard]] int tell(const check_flags& flags, const check_outcome& outcome);

/// Returns the exit code of two checks together.
[[nodiscard]] int worse(int one, int other);

}  // namespace atomix::tools
