// SPDX-License-Identifier: Apache-2.0
/// \file The verdict on one run or many, for all commands and for `atomix::testing`.
#pragma once

#include "sim/checker/history/verdict.hpp"

#include <cstdint>

namespace atomix::sim {

struct run_counts {
  std::uint64_t runs = 0;
  std::uint64_t found = 0;         ///< runs with violations
  std::uint64_t inconclusive = 0;  ///< other runs that covered too little for a verdict
};

/// How many inconclusive runs a valid campaign may have. It always needs one that is not.
enum class tolerance : std::uint8_t {
  few,  ///< as many as chance explains: the default campaign has less than one in a hundred
  few_or_half,
  half,
  all_but_one,
};

[[nodiscard]] constexpr checker::verdict verdict_of(
    const run_counts& of, tolerance allowed = tolerance::all_but_one) {
  if (of.found != 0) return checker::verdict::invalid;
  const bool are_few = of.inconclusive <= 5 + of.runs * 3 / 100;
  const bool are_most = of.inconclusive > of.runs / 2;
  const bool are_too_many = of.inconclusive == of.runs || (allowed == tolerance::few && !are_few)
                            || (allowed == tolerance::few_or_half && !are_few && are_most)
                            || (allowed == tolerance::half && are_most);
  return are_too_many ? checker::verdict::unknown : checker::verdict::valid;
}

[[nodiscard]] constexpr run_counts one_run(bool has_violation, bool has_doubt) {
  return {1, has_violation ? 1U : 0U, !has_violation && has_doubt ? 1U : 0U};
}

}  // namespace atomix::sim
